// `npm run bench -- start [--beside COMMIT|FOLDER] [--rounds N]`: compares one idle node with an older version, in
// alternating rounds. Measures the first start after installation, idle memory, and the second start.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { kavkaCommand } from '../support/process/node-process.ts'
import type { NodeProcess } from '../support/process/node-process.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { buildOf, commandIn, LATEST_RELEASE } from '../support/process/released-build.ts'
import { summarize } from './compare/statistics.ts'
import { cpuMillisecondsOf, megabytesOf } from './process-usage.ts'

/** Long enough for a node to save its compile cache. V8 may take another 30 seconds to collect the startup garbage. */
const SETTLE_MS = 8_000
const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '10' }, beside: { type: 'string', default: LATEST_RELEASE } },
})

const sides = {
  [values.beside]: commandIn(values.beside) ?? buildOf(values.beside, (line) => console.error(line)),
  now: kavkaCommand,
}
type Figures = Readonly<Record<string, number>>
const measured = new Map<string, Figures[]>(Object.keys(sides).map((side) => [side, []]))

for (let round = 0; round < Number(values.rounds); round++) {
  const order = Object.entries(sides)
  for (const [side, command] of round % 2 === 0 ? order : order.toReversed())
    measured.get(side)!.push(await startedTwice(command))
}
console.table(Object.fromEntries(Array.from(measured, ([side, rounds]) => [side, medians(rounds)])))

/** Starts a node twice, beginning with an empty compile cache. */
async function startedTwice(command: string): Promise<Figures> {
  const compiled = mkdtempSync(join(tmpdir(), 'kavka-compiled-'))
  const cluster = await ProcessCluster.create({
    nodes: 1,
    launching: () => ({ environment: { NODE_COMPILE_CACHE: compiled } }),
  })
  const node = cluster.node(1)
  node.command = command
  try {
    const first = await started(node)
    await node.signal('SIGTERM')
    const next = await started(node)
    return {
      'first start, ms of CPU': first.startMs,
      'until idle, ms of CPU': first.settledMs,
      'RSS, MB': first.rss,
      'PSS, MB': first.pss,
      'its own, MB': first.own,
      'next start, ms of CPU': next.startMs,
      'next until idle': next.settledMs,
      'its RSS, MB': next.rss,
      'its PSS, MB': next.pss,
      'own, MB': next.own,
    }
  } finally {
    await cluster.dispose()
    rmSync(compiled, { recursive: true, force: true })
  }
}

async function started(node: NodeProcess) {
  node.launch()
  await node.serving()
  const startMs = cpuMillisecondsOf(node.pid)
  await sleep(SETTLE_MS)
  return { startMs, settledMs: cpuMillisecondsOf(node.pid), ...megabytesOf(node.pid) }
}

function medians(rounds: readonly Figures[]): Figures {
  return Object.fromEntries(
    Object.keys(rounds[0]!).map((name) => [
      name,
      Number(summarize(rounds.map((figures) => figures[name]!))!.median.toFixed(1)),
    ]),
  )
}
