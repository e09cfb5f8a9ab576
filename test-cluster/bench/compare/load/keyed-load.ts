import { buildBatch } from '@kavka/protocol'
import type { ClusterClient } from '../../../support/client/cluster-client.ts'

export interface KeyedLoad {
  readonly topic: string
  readonly totalBytes: number
  /** The number of distinct keys, which are written round-robin. */
  readonly keys: number
  readonly valueBytes: number
}

const RECORDS = 64
const IN_FLIGHT = 8

/** Writes keyed records to partition 0 of a compacted topic. Kafka's performance tools do not write keys. */
export async function writeByKey(
  client: ClusterClient,
  { topic, totalBytes, keys, valueBytes }: KeyedLoad,
): Promise<void> {
  const leader = (await client.leader(topic, 0))!
  let next = 0
  for (let bytes = 0; bytes < totalBytes;) {
    const batches = Array.from({ length: IN_FLIGHT }, () =>
      buildBatch(
        Array.from({ length: RECORDS }, () => {
          return {
            timestamp: Date.now(),
            key: Buffer.from(String(next++ % keys)),
            value: Buffer.alloc(valueBytes, 'kavka '),
          }
        }),
      ),
    )
    const answers = await Promise.all(
      batches.map((records) =>
        leader.connection.requestInVersion('Produce', 9, {
          acks: -1,
          timeoutMs: 30_000,
          topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
        }),
      ),
    )
    const refused = answers
      .map(({ responses }) => responses[0]!.partitionResponses[0]!.errorCode)
      .find((errorCode) => errorCode !== 0)
    if (refused !== undefined) throw new Error(`${topic} takes no records: error ${refused}`)
    for (const { length } of batches) bytes += length
  }
}
