import { RecordSlice } from '@kavka/client'
import type { Producer, ProducerRecord, StreamBatch } from '@kavka/client'
import type { HttpError } from '@kavka/http'
import { failure, success } from '@kavka/kernel'
import type { Outcomes } from './independent-records.ts'

/** Sends records of one topic. Resolves with the outcome of each record. */
export async function sendRecords(
  producer: Producer,
  records: readonly ProducerRecord[],
  errorOf: (error: unknown) => HttpError,
): Promise<Outcomes> {
  if (records.length === 0) return []
  const { topic } = records[0]!
  const outcomes: (Outcomes[number] | null)[] = records.map(() => null)
  const note = ({ partition, ids, timestamps, outcome }: StreamBatch): void => {
    if (!('baseOffset' in outcome)) {
      const failed = failure(errorOf(outcome))
      for (const id of ids) outcomes[id] = failed
      return
    }
    const { baseOffset, logAppendTimeMs } = outcome
    for (let index = 0; index < ids.length; index++) {
      const offset = baseOffset < 0 ? -1 : baseOffset + index
      const timestamp = logAppendTimeMs >= 0 ? logAppendTimeMs : timestamps[index]!
      outcomes[ids[index]!] = success({ topic, partition, offset, timestamp })
    }
  }
  const stream = await producer.openStream(topic, note).catch((error: unknown) => failure(errorOf(error)))
  if ('ok' in stream) return records.map(() => stream)
  const slice = new RecordSlice()
  for (let index = 0; index < records.length; index++) {
    const error = stream.write(slice.set(records[index]!), index)
    if (error !== null) outcomes[index] = failure(errorOf(error))
  }
  await producer.flush()
  return outcomes as Outcomes
}
