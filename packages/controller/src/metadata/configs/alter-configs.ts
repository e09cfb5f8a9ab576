/**
 * AlterConfigs (33) v0–2 replaces all overrides of a resource. IncrementalAlterConfigs (44) v0–1 sets, deletes, appends
 * to or subtracts from individual ones. Resources are topics, brokers ('' is the cluster default), groups and client
 * metrics. Each resource is updated atomically.
 */
import { ConfigResourceType, ErrorCode, RESERVATION_SETTING } from '@kavka/protocol'
import type {
  AlterConfigsRequest,
  AlterConfigsResponse,
  Encodable,
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsRequestAlterableConfig,
  IncrementalAlterConfigsResponse,
  NodeId,
} from '@kavka/protocol'
import {
  contradictionInGroupConfig,
  contradictionInTopicConfig,
  failure,
  resolveTopicConfig,
  success,
} from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { ApiError, Decision, DecisionContext, Overrides, PartOutcome } from '../decision.ts'
import { apiError, checkRules, decidedInParts, failedPart, repeatedAmong } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { resourceKey } from '../image.ts'
import { elrEnabled } from '../partitions/partition-changes.ts'
import type { ConfigRecord } from '../records.ts'
import { defaultListText, isInt, isListConfig, problemOfConfig, problemOfLength } from './config-schema.ts'
import { clusterOverrides, MIN_INSYNC_REPLICAS } from '../effective-configs.ts'
import { currentForm } from '../features/legacy-records.ts'
import { checkReservationSetting, withReservationSetting } from '../schema-ids/reservation.ts'
import { operatorMinIsrRecords } from '../replication-defaults/default-min-isr.ts'
import { copyOwnerRecords } from './dead-letter-copies.ts'
import { elrAfterMinIsrChange } from './min-isr-change.ts'

type AlteredOverrides = Result<Overrides, ApiError>

interface Resource {
  readonly type: ConfigResourceType
  readonly name: string
}

interface WireResource {
  readonly resourceType: number
  readonly resourceName: string
  readonly configs: readonly { readonly name: string }[]
}

export function decideAlterConfigs(
  context: DecisionContext,
  request: AlterConfigsRequest,
): Decision<Encodable<AlterConfigsResponse>> {
  return decideResources(context, request, ({ configs }) => replaced(configs))
}

export function decideIncrementalAlterConfigs(
  context: DecisionContext,
  request: IncrementalAlterConfigsRequest,
): Decision<Encodable<IncrementalAlterConfigsResponse>> {
  return decideResources(context, request, ({ configs }, resource, before) => stepped(resource, before, configs))
}

function decideResources<Wire extends WireResource>(
  context: DecisionContext,
  { resources, validateOnly }: { readonly resources: readonly Wire[]; readonly validateOnly: boolean },
  alter: (wire: Wire, resource: Resource, before: Overrides) => AlteredOverrides,
): Decision<Encodable<AlterConfigsResponse>> {
  const keys = resources.map(({ resourceType, resourceName }) => `${resourceType}:${resourceName}`)
  const repeated = repeatedAmong(keys)
  const outcomes = resources.map((wire, i): PartOutcome => {
    if (repeated.has(keys[i]!))
      return failedPart(apiError(ErrorCode.INVALID_REQUEST, 'Each resource must appear at most once.'))
    return alterResource(context, wire, (resource, before) => alter(wire, resource, before))
  })
  const records = outcomes.flatMap((outcome) => outcome.records) as ConfigRecord[]
  const responses = resources.map(({ resourceType, resourceName }, i) => ({
    resourceType,
    resourceName,
    ...outcomes[i]!.error,
  }))
  // The ELR changes come first. Under the new minimum, a stale ELR member could be elected although it lacks records.
  const elrChanges = elrAfterMinIsrChange(context, records)
  const ofFeatures = context.rules.flatMap((rule) => rule.recordsBeforeConfigs?.(context, records) ?? [])
  const changes = records.map(currentForm)
  return decidedInParts(validateOnly ? [] : [...elrChanges, ...ofFeatures, ...changes], { responses })
}

function alterResource(
  context: DecisionContext,
  wire: WireResource,
  alter: (resource: Resource, before: Overrides) => AlteredOverrides,
): PartOutcome {
  const resource = resourceOf(context, wire)
  if (!resource.ok) return failedPart(resource.error)
  const stored =
    context.image.configs.get(resourceKey(resource.value.type, resource.value.name)) ?? new Map<string, string>()
  // Replacing all settings leaves the reserved schema IDs alone.
  const namesReservation =
    wire.resourceName === '' && wire.configs.some(({ name }) => name === RESERVATION_SETTING.name)
  const before = namesReservation ? withReservationSetting(context.image, stored) : stored
  const after = alter(resource.value, before)
  if (!after.ok) return failedPart(after.error)
  const error = checkOverrides(context, resource.value, before, after.value)
  if (error !== null) return failedPart(error)
  const isOfCluster = resource.value.type === ConfigResourceType.BROKER && resource.value.name === ''
  const namesMinIsr = isOfCluster && wire.configs.some(({ name }) => name === MIN_INSYNC_REPLICAS)
  const isOfGroup = resource.value.type === ConfigResourceType.GROUP
  const records = [
    ...(namesMinIsr ? operatorMinIsrRecords(context) : []),
    ...differences(resource.value, before, after.value),
    ...(isOfGroup ? copyOwnerRecords(context, resource.value.name, wire.configs, after.value) : []),
  ]
  return { records, error: apiError(ErrorCode.NONE) }
}

/** Checks that the resource exists, has a valid name and can be altered by the controller. */
function resourceOf(
  { image }: DecisionContext,
  { resourceType, resourceName: name }: WireResource,
): Result<Resource, ApiError> {
  const invalid = (message: string): Result<never, ApiError> => failure(apiError(ErrorCode.INVALID_REQUEST, message))
  switch (resourceType) {
    case ConfigResourceType.TOPIC:
      if (name === '') return invalid('Default topic resources are not allowed.')
      if (image.topics.byName.has(name)) return success({ type: resourceType, name })
      return failure(apiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic '${name}' does not exist.`))
    case ConfigResourceType.BROKER:
      return brokerOf(image, name)
    case ConfigResourceType.CLIENT_METRICS:
      return name === ''
        ? invalid('Default client metrics resources are not allowed.')
        : success({ type: resourceType, name })
    case ConfigResourceType.GROUP:
      return name === '' ? invalid('Default group resources are not allowed.') : success({ type: resourceType, name })
    case ConfigResourceType.BROKER_LOGGER:
      return invalid('Log levels cannot be altered on the controller; send the request to the broker.')
    default:
      return invalid(`Unexpected resource type ${resourceType}.`)
  }
}

/** The empty name selects the cluster-wide default. */
function brokerOf({ brokers, controllers }: MetadataImage, name: string): Result<Resource, ApiError> {
  const type = ConfigResourceType.BROKER
  if (name === '') return success({ type, name })
  if (!/^\d{1,10}$/.test(name))
    return failure(apiError(ErrorCode.INVALID_REQUEST, `Invalid broker name ${name}: a broker id is expected.`))
  const id = Number(name) as NodeId
  if (brokers.has(id) || controllers.has(id)) return success({ type, name: String(id) })
  return failure(apiError(ErrorCode.INVALID_REQUEST, `No broker with id ${name} found.`))
}

function replaced(configs: readonly { readonly name: string; readonly value: string | null }[]): AlteredOverrides {
  const after = new Map<string, string>()
  for (const { name, value } of configs) {
    if (value === null)
      return failure(apiError(ErrorCode.INVALID_REQUEST, `Null value not supported for config ${name}.`))
    if (after.has(name))
      return failure(apiError(ErrorCode.INVALID_REQUEST, `Error due to duplicate config keys: ${name}`))
    after.set(name, value)
  }
  return success(after)
}

const SET = 0
const DELETE = 1
const APPEND = 2
const SUBTRACT = 3

function stepped(
  resource: Resource,
  before: Overrides,
  configs: readonly IncrementalAlterConfigsRequestAlterableConfig[],
): AlteredOverrides {
  const after = new Map(before)
  if (new Set(configs.map(({ name }) => name)).size !== configs.length) {
    return failure(apiError(ErrorCode.INVALID_REQUEST, 'Error due to duplicate config keys'))
  }
  for (const { name, configOperation, value } of configs) {
    const isKnown = configOperation >= SET && configOperation <= SUBTRACT
    if (!isKnown)
      return failure(apiError(ErrorCode.INVALID_REQUEST, `Unknown operation ${configOperation} on ${name}.`))
    if (configOperation === DELETE) after.delete(name)
    else if (value === null)
      return failure(apiError(ErrorCode.INVALID_REQUEST, `Null value not supported for ${name}.`))
    else if (configOperation === SET) after.set(name, value)
    else if (!isListConfig(resource.type, name)) {
      const operation = configOperation === APPEND ? 'APPEND' : 'SUBTRACT'
      return failure(
        apiError(ErrorCode.INVALID_CONFIG, `Can't ${operation} to key ${name} because its type is not LIST.`),
      )
    } else after.set(name, changedList(after.get(name) ?? defaultListText(resource.type, name), configOperation, value))
  }
  return success(after)
}

function changedList(text: string, operation: number, value: string): string {
  const items = text.split(',').filter((item) => item !== '')
  const named = value.split(',').filter((item) => item !== '')
  if (operation === SUBTRACT) return without(items, named).join(',')
  return [...items, ...without(named, items)].join(',')
}

function without(items: readonly string[], others: readonly string[]): string[] {
  const excluded = new Set(others)
  return items.filter((item) => !excluded.has(item))
}

function checkOverrides(
  context: DecisionContext,
  { type, name: resource }: Resource,
  before: Overrides,
  after: Overrides,
): ApiError | null {
  for (const [name, value] of after) {
    // Unchanged values are not validated again. An existing key that is invalid in this version therefore does not
    // block other changes.
    if (before.get(name) === value) continue
    const length = problemOfLength(value)
    if (length !== null) return apiError(ErrorCode.INVALID_CONFIG, length)
    const problem = problemOfConfig(type, resource, name, value, context.settings.config)
    if (problem !== null) return apiError(codeOfProblem(type, name, value), problem)
  }
  if (type === ConfigResourceType.TOPIC) {
    return (
      checkRules(context, (rule) => rule.checkTopicConfigChange?.(context, resource, before, after)) ??
      checkTopic(context, before, after) ??
      checkRules(context, (rule) => rule.checkTopicConfigs?.(context, resource, before, after))
    )
  }
  if (type === ConfigResourceType.GROUP) {
    const contradiction = contradictionInGroupConfig(before, after, context.settings.config)
    return contradiction === null ? null : apiError(ErrorCode.INVALID_CONFIG, contradiction)
  }
  if (type !== ConfigResourceType.BROKER) return null
  return (
    checkReservationSetting(before, after) ??
    checkRules(context, (rule) => rule.checkBrokerConfigs?.(context, resource, before, after)) ??
    (elrEnabled(context.image) ? checkMinIsrWithElr(resource, before, after) : null)
  )
}

function checkTopic({ image, settings }: DecisionContext, before: Overrides, after: Overrides): ApiError | null {
  const isAsBefore = ['min.compaction.lag.ms', 'max.compaction.lag.ms'].every(
    (name) => before.get(name) === after.get(name),
  )
  if (isAsBefore) return null
  const contradiction = contradictionInTopicConfig(resolveTopicConfig(settings.config, clusterOverrides(image), after))
  return contradiction === null ? null : apiError(ErrorCode.INVALID_CONFIG, contradiction)
}

/** Selects the same error code as Kafka, because clients map the codes to different exceptions. */
function codeOfProblem(type: ConfigResourceType, name: string, value: string): number {
  const isMalformed = name === 'match' || (name === 'interval.ms' && !isInt(value))
  const isOfRequest = type === ConfigResourceType.BROKER || (type === ConfigResourceType.CLIENT_METRICS && !isMalformed)
  return isOfRequest ? ErrorCode.INVALID_REQUEST : ErrorCode.INVALID_CONFIG
}

/**
 * With ELR (KIP-966), all controllers must use the same `min.insync.replicas`. The value can be set per cluster or per
 * topic, but not per broker.
 */
function checkMinIsrWithElr(resource: string, before: Overrides, after: Overrides): ApiError | null {
  if (resource === '' && before.has(MIN_INSYNC_REPLICAS) && !after.has(MIN_INSYNC_REPLICAS)) {
    return apiError(
      ErrorCode.INVALID_CONFIG,
      'Cluster-level min.insync.replicas cannot be removed while ELR is enabled.',
    )
  }
  if (resource === '' || before.get(MIN_INSYNC_REPLICAS) === after.get(MIN_INSYNC_REPLICAS)) return null
  return apiError(ErrorCode.INVALID_CONFIG, 'Broker-level min.insync.replicas cannot be altered while ELR is enabled.')
}

function differences(
  { type: resourceType, name: resourceName }: Resource,
  before: Overrides,
  after: Overrides,
): ConfigRecord[] {
  const names = new Set([...before.keys(), ...after.keys()])
  return [...names]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) => ({ kind: 'config', resourceType, resourceName, name, value: after.get(name) ?? null }))
}
