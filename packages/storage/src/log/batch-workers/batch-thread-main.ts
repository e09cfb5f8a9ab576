/** A batch thread runs its tasks in the order in which they arrive and keeps no state. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { parentPort } from 'node:worker_threads'
import { runBatchTask } from './batch-tasks.ts'
import type { BatchTask } from './batch-tasks.ts'

/** V8 alone lets a thread accumulate about 150 MB of decompressed records. */
const GARBAGE_BYTES_MAX = 24 * 1024 * 1024
/** A full collection is rare, because after every large batch it would double the CPU cost. */
const OLD_GARBAGE_BYTES_MAX = 48 * 1024 * 1024

type Collect = (options?: { readonly type: 'minor' }) => void

const port = parentPort!
let collect: Collect | null = null

port.on('message', ({ batch, task }: { readonly batch: ArrayBuffer; readonly task: BatchTask }) => {
  const startedMs = performance.now()
  const result = runBatchTask(Buffer.from(batch), task)
  const busyMs = performance.now() - startedMs
  // The memory of a codec's output can be pooled or external, so only a copy can be transferred.
  const bytes = 'bytes' in result && result.bytes !== null ? new Uint8Array(result.bytes) : null
  if (bytes === null) port.postMessage({ result, busyMs })
  else port.postMessage({ result: { ...result, bytes }, busyMs }, [bytes.buffer])
  collectGarbage()
})

function collectGarbage(): void {
  if (getHeapStatistics().external_memory <= GARBAGE_BYTES_MAX) return
  collect ??= garbageCollector()
  // V8 frees buffers in the background, so the second collection waits until the first has taken effect.
  collect({ type: 'minor' })
  collect({ type: 'minor' })
  if (getHeapStatistics().external_memory > OLD_GARBAGE_BYTES_MAX) collect()
}

/** V8 exposes `gc` only to contexts that are created after the flag is set. */
function garbageCollector(): Collect {
  setFlagsFromString('--expose-gc')
  return runInNewContext('gc') as Collect
}
