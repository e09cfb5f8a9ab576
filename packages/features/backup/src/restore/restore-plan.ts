/** Turns a restore point and the user's options into the topics that the controller creates. Pure. */
import { success } from '@kavka/kernel'
import { ErrorCode, isInternalTopic } from '@kavka/protocol'
import type { RestoreBackupRequest, StartRestoreRequestTopic } from '@kavka/protocol'
import { tierPrefix } from '@kavka/tiering'
import { problem } from '../backup-context.ts'
import type { Work } from '../backup-context.ts'
import { logKey, logsByKey } from '../stored/point-content.ts'
import type { BackedUpLog, BackedUpTopic, PointContent } from '../stored/point-content.ts'
import type { Gaps } from './gaps.ts'

const CHANGELOG = /.-.+-changelog$/
const OFFSET_GAP_MAX = 1_000_000_000_000
/** The records of this many partitions fit into one entry of the metadata log. */
const PARTITIONS_PER_REQUEST = 1_000

const EMPTY_PARTITION = {
  startOffset: 0,
  endOffset: 0,
  sizeBytes: 0,
  manifestVersion: 0,
  manifestAttempt: '',
  tier: null,
  gaps: [],
}

interface Target {
  readonly url: string
  /** The highest replication factor that the cluster can provide. */
  readonly replicasMax: number
  readonly gaps: Gaps
}

export function planTopics(
  point: PointContent,
  request: RestoreBackupRequest,
  target: Target,
): Awaited<Work<StartRestoreRequestTopic[]>> {
  if (request.offsetGap < -1 || request.offsetGap > OFFSET_GAP_MAX)
    return problem(`The offset gap must be between 0 and ${OFFSET_GAP_MAX}`)
  if (request.replicationFactor < -1 || request.replicationFactor === 0)
    return problem('The replication factor must be at least 1', ErrorCode.INVALID_REPLICATION_FACTOR)
  const chosen = chooseTopics(point, request)
  if (!chosen.ok) return chosen
  const byKey = logsByKey(point.logs)
  const topics: StartRestoreRequestTopic[] = []
  for (const [topic, name] of chosen.value) {
    const logs = Array.from({ length: topic.partitions }, (_, partition) => byKey.get(logKey({ ...topic, partition }))!)
    const planned = planTopic(point, { topic, name, logs }, request, target)
    const setting = planned.configs.findLast((config) => config.name === 'remote.storage.enable')
    const isTiered = setting?.value.trim().toLowerCase() === 'true'
    // The points of a running cluster would depend on objects that nothing protects.
    if (isTiered && request.readOnly && request.topics.length > 0)
      return problem(`Topic ${topic.name} is tiered, so --read-only restores it only with the whole cluster`)
    if (planned.tierOrigins.length > 0 && !isTiered)
      return problem(
        `Topic ${topic.name} has tiered records, so it needs remote.storage.enable=true`,
        ErrorCode.INVALID_CONFIG,
      )
    topics.push(planned)
  }
  const { transactionLog: topic } = point
  if (topic === null || request.topics.length > 0) return success(topics)
  // A smaller cluster could not create this topic with its default replication factor.
  const partitions = Array.from({ length: topic.partitions }, () => EMPTY_PARTITION)
  return success([
    ...topics,
    { ...planTopic(point, { topic, name: topic.name, logs: [] }, request, target), partitions },
  ])
}

/** The coordinators' topics come last, because a coordinator drops the offsets of topics that do not exist. */
export function inRequests(topics: readonly StartRestoreRequestTopic[]): StartRestoreRequestTopic[][] {
  const requests: StartRestoreRequestTopic[][] = [[]]
  let partitions = 0
  for (const topic of topics.toSorted(
    (one, other) => Number(isInternalTopic(one.name)) - Number(isInternalTopic(other.name)),
  )) {
    if (partitions > 0 && partitions + topic.partitions.length > PARTITIONS_PER_REQUEST) {
      requests.push([])
      partitions = 0
    }
    requests.at(-1)!.push(topic)
    partitions += topic.partitions.length
  }
  return requests
}

/** Returns each topic with its new name. */
export function chooseTopics(
  { topics, excludedTopics = [] }: PointContent,
  request: RestoreBackupRequest,
): Awaited<Work<[BackedUpTopic, string][]>> {
  if (request.topics.length === 0) return success(topics.map((topic) => [topic, topic.name]))
  const chosen: [BackedUpTopic, string][] = []
  for (const { name, newName } of request.topics) {
    const topic = topics.find((one) => one.name === name)
    if (excludedTopics.includes(name))
      return problem(
        `The restore point has no topic ${name}, because kavka.backup.exclude.topics excluded it`,
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      )
    if (topic === undefined)
      return problem(
        `The restore point has no topic ${name}. If the topic was deleted, select a point before its deletion with --at; \`kavka backup list\` shows the number of topics in each`,
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      )
    if (isInternalTopic(newName))
      return problem(`Topic ${newName} is internal, and is restored only with the whole cluster`)
    chosen.push([topic, newName])
  }
  return success(chosen)
}

function planTopic(
  { clusterId }: PointContent,
  {
    topic,
    name,
    logs,
  }: { readonly topic: BackedUpTopic; readonly name: string; readonly logs: readonly BackedUpLog[] },
  request: RestoreBackupRequest,
  { url, replicasMax, gaps }: Target,
): StartRestoreRequestTopic {
  const earlierGaps = topic.gaps ?? []
  const partitions = logs.map(
    ({ partition, startOffset, endOffset, sizeBytes, manifestVersion, manifestAttempt, tier }) => ({
      startOffset,
      endOffset,
      sizeBytes,
      manifestVersion,
      manifestAttempt,
      tier: tier !== null && tier.startOffset < startOffset ? tier : null,
      gaps: (earlierGaps[partition] ?? []).filter(
        ({ nextOffset }) => nextOffset > (tier?.startOffset ?? startOffset) && nextOffset <= endOffset,
      ),
    }),
  )
  const tierId = partitions.find(({ tier }) => tier !== null)?.tier!.tierId
  const overrides = topic.isInternal ? [] : request.configs.map((config) => ({ ...config, isDefault: false }))
  // Kafka Streams discards local state from after the point only if its checkpoint is beyond the changelog's end.
  const isChangelog = CHANGELOG.test(name)
  const defaultGap = name === topic.name && !isChangelog ? gaps.offsets : 0
  return {
    name,
    sourceTopicId: topic.topicId,
    formerIds: topic.formerIds,
    leaderEpoch: topic.leaderEpoch + gaps.leaderEpochs,
    replicationFactor:
      request.replicationFactor > 0 ? request.replicationFactor : Math.min(topic.replicationFactor, replicasMax),
    offsetGap: topic.isInternal ? 0 : request.offsetGap < 0 ? defaultGap : request.offsetGap,
    configs: [...topic.configs, ...overrides],
    tierOrigins: tierId === undefined ? [] : [{ url, prefix: tierPrefix(clusterId, tierId) }, ...topic.tierOrigins],
    partitions,
  }
}
