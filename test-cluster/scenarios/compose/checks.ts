import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { same } from '../../compat/check.ts'
import { podman } from '../../compat/containers/container-engine.ts'
import { eventually } from '../../support/process/eventually.ts'
import { containerIds } from './compose-cluster.ts'
import type { ComposeCluster } from './compose-cluster.ts'

const KAVKA = fileURLToPath(new URL('../../../packages/kavka/bin/kavka.cjs', import.meta.url))
/** The command counts signals within 500 ms as one. */
const SECOND_SIGNAL_MS = 700

/** The engine's own event log must show each kind of fault, and only one node down at a time. */
export async function passesWithRealFaults(cluster: ComposeCluster): Promise<void> {
  const since = new Date().toISOString()
  const { code, output } = await chaos(cluster).ended
  same(code, 0, 'exit code')
  same(output.includes(`(${cluster.engine})`), true, `the plan names ${cluster.engine}`)
  const format = '{{.Status}} {{.ContainerExitCode}}'
  const filters = containerIds().map((id) => `--filter=container=${id}`)
  const log = podman('events', '--stream=false', '--since', since, ...filters, '--format', format)
  const events = log.match(/^(died \d+|start|pause|unpause)/gm) ?? []
  const pairs = events.flatMap((event, index) => (index % 2 === 0 ? `${event}, ${events[index + 1]}` : []))
  same([...new Set(pairs)].toSorted(), ['died 0, start', 'died 137, start', 'pause, unpause'], 'container events')
}

/** A second Ctrl-C skips the clean-up, but not the resume. */
export async function resumesOnInterrupt(cluster: ComposeCluster): Promise<void> {
  const states = (): string[] =>
    podman('inspect', '--format', '{{.State.Status}}', ...ids)
      .trim()
      .split('\n')
  const ids = containerIds()
  const { child, ended } = chaos(cluster, '--faults', 'pause')
  try {
    await eventually(() => states().includes('paused'), { what: 'a node is paused', withinMs: 90_000, everyMs: 300 })
  } finally {
    child.kill('SIGINT')
    await sleep(SECOND_SIGNAL_MS)
    child.kill('SIGINT')
  }
  same((await ended).code, 2, 'exit code')
  same(states(), ['running', 'running', 'running'], 'containers after Ctrl-C')
}

function chaos({ cwd, env }: ComposeCluster, ...args: string[]) {
  const child = spawn(process.execPath, [KAVKA, 'chaos', '--compose', 'compose.yaml', ...args], { cwd, env })
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => (output += chunk)).pipe(process.stdout)
  return { child, ended: once(child, 'close').then(([code]) => ({ code: code as number, output })) }
}
