/** Serves CompactLogs, with which `kavka topic erase` removes the values of a key from every replica. */
import type { ExtensionHandler } from '@kavka/broker'
import { forEachInSlices, isDiskError } from '@kavka/kernel'
import { ApiKey, ErrorCode, isInternalTopic } from '@kavka/protocol'
import type { CompactLogsRequest, CompactLogsResponse, Encodable } from '@kavka/protocol'
import type { Feature, FeatureHost } from './feature.ts'

export function compactionFeature(host: FeatureHost): Feature {
  return { handlers: [compactLogsHandler(host)], registerMetrics() {} }
}

export const compactLogsHandler = (host: FeatureHost): ExtensionHandler<'CompactLogs'> => ({
  apiKey: ApiKey.CompactLogs,
  versions: [0, 0],
  access: { needs: ({ topic }) => [['Delete Topic', topic]], refused: (errorCode) => ({ errorCode }) },
  async handle(request) {
    try {
      return { kind: 'response', body: await responseTo(request, host) }
    } catch (error) {
      if (!isDiskError(error)) throw error
      return { kind: 'response', body: { errorCode: ErrorCode.KAFKA_STORAGE_ERROR } }
    }
  },
})

async function responseTo(
  { topic, partitions }: CompactLogsRequest,
  host: FeatureHost,
): Promise<Encodable<CompactLogsResponse>> {
  const { logs, nodeId, scheduler } = host
  const { id, partitions: registered } = host.image().topics.byName.get(topic) ?? {}
  if (isInternalTopic(topic)) return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION }
  if (registered === undefined || partitions.some(({ partitionIndex }) => registered[partitionIndex] === undefined))
    return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
  const asked = partitions.map(({ partitionIndex: partition, endOffset }) => ({ topic, partition, endOffset }))
  const wanted = new Set(asked.map(({ partition }) => partition))
  const leftovers = logs.compactions.leftovers(topic).filter(({ partition }) => wanted.has(partition))
  const transient = new Set(leftovers.flatMap(({ partition, isKept }) => (isKept ? [] : partition)))
  const pending: { partitionIndex: number; reason: string }[] = []
  await forEachInSlices(scheduler, asked, (one) => {
    const isHere = registered[one.partition]!.replicas.includes(nodeId) || logs.get(one) !== null
    const obstacle =
      (isHere ? logs.compactions.advance(one, one.endOffset) : null) ??
      (transient.has(one.partition) ? 'it is moving the log, or removing a former copy' : null)
    const reason = logs.compactions.advanceJournals(`${id} ${one.partition}`, one.endOffset, obstacle)
    if (reason !== null) pending.push({ partitionIndex: one.partition, reason })
  })
  const kept = leftovers.flatMap(({ path, isKept }) => (isKept ? path : []))
  const journals = logs.strayPaths().flatMap(([, paths]) => paths.filter((path) => path.endsWith('.corrupt')))
  return { pending, keptPaths: [...kept, ...journals] }
}
