/** Makes a simulated source behave like a Kafka leader, which serves its log without checking it. */
import { jest } from '@jest/globals'
import { KafkaClient } from '@kavka/client'
import { batchesIn } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { LinkedCluster } from './linked-cluster.ts'

/** `change` gets the batches that node 1 has read from `orders-0`. Returns a function that repairs the log. */
export function changeReads(
  source: LinkedCluster,
  change: (batches: Buffer[], startOffset: number) => Buffer[],
): () => void {
  const { connectTo } = KafkaClient.prototype
  jest.spyOn(KafkaClient.prototype, 'connectTo').mockImplementation(async function (this: KafkaClient, ...args) {
    const connection = await connectTo.apply(this, args)
    if (args[1]?.lane === 'fetch') Object.assign(connection.versions, { hasExtensions: false })
    return connection
  })
  const { log } = source.cluster.node(1 as NodeId)!.replicas!.partition({ topic: 'orders', partition: 0 })!
  const read = log.read.bind(log)
  const corruption = jest.spyOn(log, 'read').mockImplementation(async (request) => {
    const outcome = await read(request)
    if (outcome.kind !== 'read') return outcome
    const bytes = Buffer.concat(outcome.records)
    const batches = [...batchesIn(bytes)].map(({ at }, index, all) => bytes.subarray(at, all[index + 1]?.at))
    const records = change(batches, request.startOffset)
    return { ...outcome, records, sizeBytes: Buffer.concat(records).length }
  })
  return () => corruption.mockRestore()
}
