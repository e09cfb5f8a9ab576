/** Turns the calls of `eachMessage` into the steps of a `for await` loop. */
import type { EachMessageHandler, EachMessagePayload } from '../types/consumer.ts'
import type { ConsumerRun } from './consumer-run.ts'
import { NotHandled } from './failures.ts'

interface Delivery {
  readonly payload: EachMessagePayload
  readonly resolve: () => void
  readonly reject: (error: Error) => void
}

/** The handler of a record returns only when the loop asks for the next record. */
export async function* iterateMessages(
  start: (eachMessage: EachMessageHandler) => ConsumerRun,
  signal: AbortSignal | undefined,
): AsyncGenerator<EachMessagePayload, void> {
  if (signal?.aborted) return
  const deliveries: Delivery[] = []
  let wakeLoop = (): void => {}
  const wake = (): void => wakeLoop()
  const run = start(
    (payload) =>
      new Promise((resolve, reject) => {
        deliveries.push({ payload, resolve, reject })
        wake()
      }),
  )
  // The body of the loop may be waiting for `disconnect`, so a stop cannot wait for the body.
  run.stopping.addEventListener('abort', () => {
    deliveries.shift()?.reject(new NotHandled())
    wake()
  })
  signal?.addEventListener('abort', wake)
  const isOver = (): boolean => run.stopping.aborted || signal?.aborted === true
  try {
    while (!isOver()) {
      if (deliveries.length === 0) await new Promise<void>((resolve) => (wakeLoop = resolve))
      else {
        yield deliveries[0]!.payload
        deliveries.shift()?.resolve()
      }
    }
  } finally {
    signal?.removeEventListener('abort', wake)
    run.stop()
    await run.ended
  }
  const error = await run.ended
  if (error !== null) throw error
}
