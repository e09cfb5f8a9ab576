/** A batch thread runs its tasks in the order in which they arrive and keeps no state. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { parentPort } from 'node:worker_threads'
import { runBatchTask } from './batch-tasks.ts'
import type { BatchTask } from './batch-tasks.ts'

/** V8 alone lets a thread accumulate over 150 MB of decompressed records. Its heap is tiny, so a collection is cheap. */
const GARBAGE_BYTES_MAX = 48 * 1024 * 1024

const port = parentPort!
let collect: (() => void) | null = null

port.on('message', ({ batch, task }: { readonly batch: ArrayBuffer; readonly task: BatchTask }) => {
  const startedMs = performance.now()
  const result = runBatchTask(Buffer.from(batch), task)
  const busyMs = performance.now() - startedMs
  // The memory of a codec's output can be pooled or external, so only a copy can be transferred.
  const bytes = 'bytes' in result && result.bytes !== null ? new Uint8Array(result.bytes) : null
  if (bytes === null) port.postMessage({ result, busyMs })
  else port.postMessage({ result: { ...result, bytes }, busyMs }, [bytes.buffer])
  if (getHeapStatistics().external_memory > GARBAGE_BYTES_MAX) (collect ??= garbageCollector())()
})

/** V8 exposes `gc` only to contexts that are created after the flag is set. */
function garbageCollector(): () => void {
  setFlagsFromString('--expose-gc')
  return runInNewContext('gc') as () => void
}
