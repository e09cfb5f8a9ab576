/**
 * CreateTopics (19) v2–7. Each topic succeeds or fails independently. A duplicate name fails and appears once in the
 * response.
 *
 * - A partition count or replication factor of -1 selects the cluster default. Clients send it from v4. If the cluster
 *   is too small for the default factor, the topic gains the missing replicas later.
 * - A manual assignment requires both to be -1, covers partitions 0…n-1, and has the same replica count for each.
 * - v5+ returns the partition count, replication factor and all configs. v7+ also returns the topic ID.
 */
import { contradictionInTopicConfig, failure, resolveTopicConfig, success, validateTopicConfig } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode, unifiedTopicName } from '@kavka/protocol'
import type {
  CreateTopicsRequest,
  CreateTopicsRequestCreatableTopic,
  CreateTopicsResponse,
  CreateTopicsResponseCreatableTopicResult,
  Encodable,
} from '@kavka/protocol'
import { problemOfLength } from '../configs/config-schema.ts'
import { defaultReplicationFactor, clusterOverrides, MIN_INSYNC_REPLICAS } from '../effective-configs.ts'
import { topicConfigValues } from '../configs/topic-config-values.ts'
import type { ApiError, Decision, DecisionContext } from '../decision.ts'
import { newTopicId } from '../new-topic-id.ts'
import { apiError, checkRules, decided, distinct, repeatedAmong, withoutRecords } from '../decision.ts'
import type { MetadataRecord } from '../records.ts'
import { checkTopicName } from '../topic-name-check.ts'
import { PARTITIONS_PER_REQUEST_MAX } from './limits.ts'
import type { Replicas } from '../partitions/replica-assignment.ts'
import { assignedManually, newPartition, placeableHostCount, placed } from '../partitions/replica-assignment.ts'
import { needsLowerMinIsr } from '../replication-defaults/default-min-isr.ts'
import { noteRecord } from '../replication-defaults/topic-notes.ts'

type TopicResult = Encodable<CreateTopicsResponseCreatableTopicResult>

const DEFAULT = -1

interface CreatedTopic {
  readonly records: readonly MetadataRecord[]
  /** These do not count toward the limit of a request. */
  readonly notes?: readonly MetadataRecord[]
  readonly result: TopicResult
}

export function decideCreateTopics(
  context: DecisionContext,
  request: CreateTopicsRequest,
): Decision<Encodable<CreateTopicsResponse>> {
  // Checked before placement, because a small request can ask for millions of partitions.
  if (partitionsAsked(context, request) > PARTITIONS_PER_REQUEST_MAX) return tooMany(request)
  const repeated = repeatedAmong(request.topics.map(({ name }) => name))
  /** The names of earlier topics in this request, by collision key. */
  const taken = new Map<string, string>()
  const outcomes = distinct(request.topics, ({ name }) => name).map((topic): CreatedTopic => {
    const created = repeated.has(topic.name)
      ? failure(apiError(ErrorCode.INVALID_REQUEST, 'Duplicate topic name.'))
      : createTopic(context, topic, taken)
    return created.ok ? created.value : { records: [], result: { name: topic.name, ...created.error } }
  })
  const records = outcomes.flatMap((outcome) => outcome.records)
  if (records.length > PARTITIONS_PER_REQUEST_MAX) return tooMany(request)
  const notes = outcomes.flatMap((outcome) => outcome.notes ?? [])
  const decision = {
    ...decided([...records, ...notes], { topics: outcomes.map(({ result }) => result) }),
    tooLarge: () => tooMany(request).respond(0),
  }
  return request.validateOnly ? withoutRecords(decision) : decision
}

function partitionsAsked({ settings }: DecisionContext, { topics }: CreateTopicsRequest): number {
  let count = 0
  for (const { assignments, numPartitions } of topics) {
    if (assignments.length > 0) count += assignments.length
    else count += numPartitions === DEFAULT ? settings.config.numPartitions : Math.max(0, numPartitions)
  }
  return count
}

function tooMany(request: CreateTopicsRequest): Decision<Encodable<CreateTopicsResponse>> {
  const error = apiError(ErrorCode.POLICY_VIOLATION, 'Excessively large number of partitions per request.')
  return decided([], { topics: request.topics.map(({ name }) => ({ name, ...error })) })
}

function createTopic(
  context: DecisionContext,
  topic: CreateTopicsRequestCreatableTopic,
  taken: Map<string, string>,
): Result<CreatedTopic, ApiError> {
  const nameError =
    checkTopicName(context, topic.name, taken) ??
    checkRules(context, (rule) => rule.checkTopicName?.(context, topic.name)) ??
    checkRules(context, (rule) => rule.checkTopicCreation?.(context))
  if (nameError !== null) return failure(nameError)
  const configs = topicConfigs(context, topic)
  if (!configs.ok) return configs
  const assignment =
    topic.assignments.length > 0 ? manualAssignment(context, topic) : automaticAssignment(context, topic)
  if (!assignment.ok) return assignment
  taken.set(unifiedTopicName(topic.name), topic.name)
  return success(createdTopic(context, topic, configs.value, assignment.value))
}

function createdTopic(
  context: DecisionContext,
  { name, replicationFactor, assignments }: CreateTopicsRequestCreatableTopic,
  given: ReadonlyMap<string, string>,
  assignment: readonly Replicas[],
): CreatedTopic {
  const { image, settings } = context
  const topicId = newTopicId(context)
  const factor = assignment[0]!.length
  const isDefault = replicationFactor === DEFAULT && assignments.length === 0
  const wanted = isDefault ? defaultReplicationFactor(image, settings) : factor
  const lowersMinIsr = !given.has(MIN_INSYNC_REPLICAS) && needsLowerMinIsr(image, factor)
  const configs = lowersMinIsr ? new Map(given).set(MIN_INSYNC_REPLICAS, '1') : given
  return {
    notes: [
      ...(wanted > factor ? [noteRecord(topicId, 'wanted.replicas', `${wanted}`)] : []),
      ...(lowersMinIsr ? [noteRecord(topicId, 'min.isr.lowered', 'true')] : []),
    ],
    records: [
      { kind: 'topic', topicId, name },
      ...assignment.map((replicas, partition) => newPartition(context, topicId, partition, replicas)),
      ...[...configs].map(
        ([key, value]) =>
          ({ kind: 'config', resourceType: ConfigResourceType.TOPIC, resourceName: name, name: key, value }) as const,
      ),
    ],
    result: {
      name,
      topicId,
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      numPartitions: assignment.length,
      replicationFactor: factor,
      configs: topicConfigValues(context, configs),
    },
  }
}

/** Validates the settings of a new topic. */
export function topicConfigs(
  context: DecisionContext,
  { name: topic, configs }: Pick<CreateTopicsRequestCreatableTopic, 'name' | 'configs'>,
): Result<Map<string, string>, ApiError> {
  const values = new Map<string, string>()
  const nulls = configs.filter(({ value }) => value === null).map(({ name }) => name)
  if (nulls.length > 0)
    return failure(apiError(ErrorCode.INVALID_CONFIG, `Null value not supported for topic configs: ${nulls.join(',')}`))
  for (const { name, value } of configs) {
    const problem = problemOfLength(value!) ?? validateTopicConfig(name, value!)
    if (problem !== null) return failure(apiError(ErrorCode.INVALID_CONFIG, problem))
    values.set(name, value!)
  }
  const { image, settings } = context
  const unenforced = checkRules(context, (rule) => rule.checkTopicConfigs?.(context, topic, new Map(), values))
  if (unenforced !== null) return failure(unenforced)
  const contradiction = contradictionInTopicConfig(resolveTopicConfig(settings.config, clusterOverrides(image), values))
  return contradiction === null ? success(values) : failure(apiError(ErrorCode.INVALID_CONFIG, contradiction))
}

function automaticAssignment(
  context: DecisionContext,
  { numPartitions, replicationFactor }: CreateTopicsRequestCreatableTopic,
): Result<readonly Replicas[], ApiError> {
  const { image, settings } = context
  if (replicationFactor < DEFAULT || replicationFactor === 0) {
    const message = 'Replication factor must be larger than 0, or -1 to use the default value.'
    return failure(apiError(ErrorCode.INVALID_REPLICATION_FACTOR, message))
  }
  if (numPartitions < DEFAULT || numPartitions === 0) {
    const message = 'Number of partitions was set to an invalid non-positive value.'
    return failure(apiError(ErrorCode.INVALID_PARTITIONS, message))
  }
  return placed(context, {
    partitionCount: numPartitions === DEFAULT ? settings.config.numPartitions : numPartitions,
    replicationFactor:
      replicationFactor === DEFAULT
        ? Math.min(defaultReplicationFactor(image, settings), Math.max(1, placeableHostCount(image)))
        : replicationFactor,
  })
}

function manualAssignment(
  context: DecisionContext,
  { numPartitions, replicationFactor, assignments }: CreateTopicsRequestCreatableTopic,
): Result<readonly Replicas[], ApiError> {
  const notBoth = (what: string): Result<never, ApiError> => {
    const message = `A manual partition assignment was specified, but ${what} was not set to -1.`
    return failure(apiError(ErrorCode.INVALID_REQUEST, message))
  }
  if (replicationFactor !== DEFAULT) return notBoth('replication factor')
  if (numPartitions !== DEFAULT) return notBoth('numPartitions')
  const byPartition = new Map(assignments.map(({ partitionIndex, brokerIds }) => [partitionIndex, brokerIds]))
  const invalid = (message: string): Result<never, ApiError> =>
    failure(apiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message))
  if (byPartition.size !== assignments.length)
    return invalid('Found multiple manual partition assignments for a partition.')
  const replicas = assignments.map((_, partition) => byPartition.get(partition))
  if (!replicas.every((one) => one !== undefined))
    return invalid('Partitions should be a consecutive 0-based integer sequence.')
  return assignedManually(context, replicas, 0, replicas[0]!.length)
}
