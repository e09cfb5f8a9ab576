/** A batch thread runs its tasks in the order in which they arrive and keeps no state. */
import { parentPort } from 'node:worker_threads'
import { runBatchTask } from './batch-tasks.ts'
import type { BatchTask } from './batch-tasks.ts'

const port = parentPort!

port.on('message', ({ batch, task }: { readonly batch: ArrayBuffer; readonly task: BatchTask }) => {
  const startedMs = performance.now()
  const result = runBatchTask(Buffer.from(batch), task)
  const busyMs = performance.now() - startedMs
  // The memory of a codec's output can be pooled or external, so only a copy can be transferred.
  const bytes = 'bytes' in result && result.bytes !== null ? new Uint8Array(result.bytes) : null
  if (bytes === null) port.postMessage({ result, busyMs })
  else port.postMessage({ result: { ...result, bytes }, busyMs }, [bytes.buffer])
})
