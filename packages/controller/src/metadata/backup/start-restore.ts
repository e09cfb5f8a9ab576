/** Decides StartRestore, which creates the settings and the empty topics of a restore point. It is safe to repeat. */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode, unifiedTopicName, uuidFromBytes, ZERO_UUID } from '@kavka/protocol'
import type { LeaderEpoch, StartRestoreRequest, StartRestoreRequestTopic, Uuid } from '@kavka/protocol'
import { topicConfigValues } from '../configs/topic-config-values.ts'
import { apiError, withoutRecords } from '../decision.ts'
import type { ApiError, DecisionContext } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { newTopicId } from '../new-topic-id.ts'
import { newPartition, placed } from '../partitions/replica-assignment.ts'
import { PRODUCER_ID_GAP, producerIdBaseOf, producerIdsFrom } from '../producer-ids/allocate-producer-ids.ts'
import type { MetadataRecord } from '../records.ts'
import { wholeClusterRestore } from '../restores-part.ts'
import { tierRecord } from '../tiers-part.ts'
import { checkTopicName } from '../topic-name-check.ts'
import { topicConfigs } from '../topics/create-topics.ts'
import { restoredSettings } from './cluster-settings.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import { withLosses } from './restore-losses.ts'

const NAMES_MAX = 5

export function decideStartRestore(context: DecisionContext, request: StartRestoreRequest): Update {
  const { image } = context
  const { restoreId, url, backupId, sequence, timeMs, isWholeCluster, isReadOnly, allowsDataLoss } = request
  const known = image.restores.byId.get(restoreId)
  if (known !== undefined && known.state !== 'creating') return updated([])
  const error = isWholeCluster && known === undefined ? checkEmpty(image) : null
  if (error !== null) return rejected(error.errorCode, error.errorMessage)
  const own = image.backup.current
  if (own?.backupId === backupId && sequence < own.firstSequence)
    return rejected(ErrorCode.INVALID_REQUEST, 'The restore point has expired. Repeat the command.')
  const state = request.isLast ? 'running' : 'creating'
  const losses = withLosses(known?.losses ?? [], request.losses)
  const nextProducerId = request.nextProducerId + producerIdBaseOf(image)
  const parts: MetadataRecord[][] = [
    [
      {
        kind: 'restore',
        restoreId,
        url,
        backupId,
        sequence,
        timeMs,
        isWholeCluster,
        isReadOnly,
        state,
        allowsDataLoss,
        losses,
      },
    ],
    request.nextProducerId >= 0 && nextProducerId > image.nextProducerId ? [producerIdsFrom(nextProducerId)] : [],
    restoredSettings(image, request),
  ]
  const taken = new Map<string, string>()
  for (const topic of request.topics) {
    if (isWholeCluster && image.restores.topics.has(topic.sourceTopicId)) continue
    const nameError = checkTopicName(context, topic.name, taken)
    const records = nameError === null ? topicRecords(context, request, topic) : failure(nameError)
    if (!records.ok)
      return rejected(records.error.errorCode, `Cannot restore topic ${topic.name}: ${records.error.errorMessage}`)
    taken.set(unifiedTopicName(topic.name), topic.name)
    parts.push(records.value)
  }
  const tooLarge = 'The topics have more partitions than one request can create, which is about 10,000'
  const decision: Update = {
    ...updated(parts.flat()),
    atomicity: request.topics.length === 0 && !request.isLast ? 'any-prefix' : 'whole',
    tooLarge: () => rejected(ErrorCode.POLICY_VIOLATION, tooLarge).respond(0),
  }
  return request.validateOnly ? withoutRecords(decision) : decision
}

/** The restored topics keep their IDs, which committed offsets refer to, so the cluster must never have had them. */
function checkEmpty(image: MetadataImage): ApiError | null {
  if (wholeClusterRestore(image) !== null)
    return apiError(ErrorCode.INVALID_REQUEST, 'This cluster was restored from another point. Start with empty nodes.')
  const names = [...image.topics.byName.keys()].toSorted()
  const hasLowProducerIds = image.nextProducerId > 0 && image.nextProducerId < PRODUCER_ID_GAP
  if (names.length === 0)
    return hasLowProducerIds
      ? apiError(
          ErrorCode.INVALID_REQUEST,
          'Producers have used this cluster, and their producer IDs can collide with those of the old one. Start with empty nodes.',
        )
      : null
  const shown = names.slice(0, NAMES_MAX).join(', ') + (names.length > NAMES_MAX ? ', …' : '')
  const remedy =
    image.restores.byId.size > 0
      ? 'Single topics were restored into it. To restore the whole cluster, start again with empty nodes, and do that first.'
      : 'If clients have created them on the new cluster, start again with empty nodes and kavka.restore.required=true.'
  return apiError(
    ErrorCode.TOPIC_ALREADY_EXISTS,
    `A whole cluster is restored only into a cluster without topics, but this one has ${names.length}: ${shown}. ${remedy} Use --topic to restore single topics.`,
  )
}

function topicRecords(
  context: DecisionContext,
  request: StartRestoreRequest,
  topic: StartRestoreRequestTopic,
): Result<MetadataRecord[], ApiError> {
  const { name, sourceTopicId, formerIds, offsetGap, tierOrigins, partitions, replicationFactor } = topic
  const defaults = new Map(topicConfigValues(context, new Map()).map((one) => [one.name, one.value]))
  const wanted = topic.configs.filter((one) => !one.isDefault || one.value !== defaults.get(one.name))
  const configs = topicConfigs(context, { name, configs: wanted })
  if (!configs.ok) return configs
  const assignment = placed(context, { partitionCount: partitions.length, replicationFactor })
  if (!assignment.ok) return assignment
  const topicId = request.isWholeCluster ? sourceTopicId : newTopicId(context)
  if (context.image.trash.has(topicId))
    return failure(apiError(ErrorCode.INVALID_REQUEST, 'this cluster has deleted it. Use --topic, or empty nodes.'))
  const firstEpoch = topic.leaderEpoch as LeaderEpoch
  const hasTier = partitions.some(({ tier }) => tier !== null)
  const tierId = hasTier ? uuidFromBytes(Buffer.from(context.random.bytes(16))) : ZERO_UUID
  const origin = { restoreId: request.restoreId, sourceTopicId, firstEpoch, offsetGap, tierId, tierOrigins, partitions }
  const resource = { kind: 'config', resourceType: ConfigResourceType.TOPIC, resourceName: name } as const
  return success([
    { kind: 'topic', topicId, name },
    ...assignment.value.map((replicas, partition) => ({
      ...newPartition(context, topicId, partition, replicas),
      leaderEpoch: firstEpoch,
    })),
    ...Array.from(configs.value, ([key, value]) => ({ ...resource, name: key, value })),
    { kind: 'topic-from-backup', topicId, ...origin },
    ...(hasTier ? tierRecords(tierId, topicId, topic) : []),
    // The coordinators keep some state of a topic that was in the trash under its former IDs.
    ...(request.isWholeCluster && formerIds.length > 0
      ? [{ kind: 'restored-topic', topicId, formerIds, restoredAtMs: request.timeMs, partitions: [] } as const]
      : []),
  ])
}

/** The new tier continues the manifests of the point, and ends where the local log starts. */
function tierRecords(tierId: Uuid, topicId: Uuid, { partitions }: StartRestoreRequestTopic): MetadataRecord[] {
  const states = partitions.flatMap(({ tier, startOffset: endOffset }, partition) =>
    tier === null
      ? []
      : [
          {
            ...tier,
            kind: 'tier-partition',
            tierId,
            partition,
            endOffset,
            lastEpoch: -1,
            spanningTransactions: [],
          } as const,
        ],
  )
  return [tierRecord({ id: tierId, topicId }, 'active'), ...states]
}
