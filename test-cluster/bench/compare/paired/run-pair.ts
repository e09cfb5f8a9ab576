/** Loads two clusters at the same time, so that the host's varying speed affects both alike. */
import { fork } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { Side } from '../clusters/compared-cluster.ts'
import type { LaunchOptions } from '../clusters/pass-cluster.ts'
import type { Sizes } from '../measurement.ts'
import type { ResultLine } from '../results-file.ts'
import type { Pair } from './pair-table.ts'
import { StartLine } from './start-line.ts'

export interface SideTask extends LaunchOptions {
  readonly side: Side
  readonly names: readonly string[]
  readonly rounds: number
  readonly sizes: Sizes
}

export type SideMessage =
  | { readonly kind: 'waiting'; readonly finishedCount: number }
  | { readonly kind: 'result'; readonly line: ResultLine }

const SIDE_MAIN = fileURLToPath(new URL('./side-main.ts', import.meta.url))

/** Rejects if a measurement fails, because the other side would then have the host to itself. */
export async function runPair(sides: readonly [Side, Side], task: Omit<SideTask, 'side'>): Promise<Pair> {
  const children = sides.map((side) => fork(SIDE_MAIN, [JSON.stringify({ ...task, side })]))
  const startLine = new StartLine(children)
  const start = (released: readonly ChildProcess[]): void => {
    // A side that is exiting cannot receive the message, and reports its failure by its exit code.
    for (const child of released) child.send('start', () => {})
  }
  let hasFailed = false
  const fail = (): void => {
    hasFailed = true
    for (const child of children) child.kill()
  }
  const [first, second] = await Promise.all(
    children.map(async (child) => {
      const lines: Pair[0][number][] = []
      child.on('message', (message: SideMessage) => {
        if (message.kind === 'waiting') start(startLine.arrive(child, message.finishedCount))
        else if (message.line.kind === 'measured') lines.push(message.line)
        else fail()
      })
      await once(child, 'close')
      if (child.exitCode !== 0) fail()
      start(startLine.leave(child))
      return lines
    }),
  )
  if (hasFailed) throw new Error('A side of the pair has failed')
  return [first!, second!]
}
