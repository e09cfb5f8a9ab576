import { pauseMs } from '../waiting.ts'
import type { Workload } from '../workload/workload.ts'
import type { FaultRecord } from './fault-record.ts'
import type { ChaosOptions } from './run-options.ts'

const POLL_MS = 100
const STALL_MS = 2000
/** Symptoms that are closer together than this belong to one disruption. */
const CALM_MS = 1000

/** Records the periods in which a broker was unreachable, a replica was out of sync or writes stalled. */
export async function watchDisruptions(
  workload: Workload,
  { durationMs, everyMs, signal, log }: ChaosOptions,
): Promise<FaultRecord[]> {
  const records: FaultRecord[] = []
  const untilMs = performance.now() + durationMs
  let open: { fromMs: number; lastMs: number; description: string } | null = null
  log('Watching. Inject your faults now, and press Ctrl-C for the verdict')
  for (let isOver = false; !isOver; await pauseMs(POLL_MS)) {
    workload.assertAlive()
    const nowMs = performance.now()
    isOver = nowMs >= untilMs || signal?.aborted === true
    const [unreachable] = workload.view.unreachable().map((id) => `broker ${id} is unreachable`)
    const symptom = unreachable ?? workload.outOfSync()[0] ?? workload.unwritten(nowMs - STALL_MS - 2 * everyMs)[0]
    if (symptom !== undefined) {
      if (open === null) log(`${records.length + 1}. ${symptom}`)
      open ??= { fromMs: nowMs, lastMs: nowMs, description: symptom }
      open.lastMs = nowMs
      open.description = unreachable ?? open.description
    }
    if (open === null || (!isOver && nowMs - open.lastMs < CALM_MS)) continue
    const { fromMs, lastMs, description } = open
    const isRecovered = symptom === undefined
    const times = { fromMs, healedMs: lastMs, inSyncMs: lastMs, recoveredMs: lastMs }
    records.push({ nemesis: 'observed', names: ['observed'], reach: 'minority', description, isRecovered, ...times })
    if (isRecovered) log(`   recovered; ${workload.history.acknowledged} records acknowledged so far`)
    open = null
  }
  return records
}
