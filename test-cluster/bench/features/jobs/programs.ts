/** The figures of `bench records`, which checks its own work. */
import { spawn } from 'node:child_process'
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { SHAPES } from '../../records/orders.ts'
import { threadCpuMs } from '../../thread-cpu.ts'
import { scaled } from '../feature.ts'
import type { Peer, ProgramFeature } from '../feature.ts'

export function programFeatures(scratch: string): ProgramFeature[] {
  const samplesOf = async <Sample>(name: string, args: readonly string[]): Promise<Sample[]> => {
    const file = join(scratch, `${name}.json`)
    const program = join(import.meta.dirname, '../..', name, 'main.ts')
    const child = spawn(process.execPath, [program, '--rounds', '1', '--json', file, ...args], {
      stdio: ['ignore', 2, 2],
    })
    await once(child, 'exit')
    assert(child.exitCode === 0, `bench ${name} exited with ${child.exitCode ?? child.signalCode}`)
    return JSON.parse(readFileSync(file, 'utf8')) as Sample[]
  }
  return [
    {
      name: 'records',
      title: 'The commands, the console, the schema formats and the REST Proxy (bench records)',
      async run(scale) {
        const args = ['--shape', 'small,large', '--scale', String(scale)]
        const samples = await samplesOf<{ job: string; shape: string; cpuUs: [number] }>('records', args)
        const limits = new Map<string, Peer>()
        return samples.map(({ job, shape, cpuUs: [cpuUs] }) => ({
          job: `${job.replace('the node during that', 'the node during `kavka produce`')}, per ${shape} record`,
          cpuUs,
          peer: limits.getOrInsertComputed(shape, () => jsonLimit(shape, scale)),
        }))
      },
    },
  ]
}

/** The cost of decoding and encoding a record once, with the runtime's own code. */
function jsonLimit(shape: string, scale: number): Peer {
  const { count, lineOf } = SHAPES[shape]!
  const lines = Array.from({ length: scaled({ scale }, count) }, (_, index) => Buffer.from(lineOf(index)))
  const startedMs = threadCpuMs()
  for (const line of lines) assert(JSON.stringify(JSON.parse(line.toString())).length === line.length)
  return { name: 'JSON.parse and JSON.stringify', cpuUs: ((threadCpuMs() - startedMs) * 1e3) / lines.length }
}
