/**
 * A normalized response. It omits the details that differ between any two clusters: IDs, times, ports, message wording,
 * and the order of list elements that have names.
 */
import { batchesIn, readBatchHeader, ZERO_UUID } from '@kavka/protocol'
import type { Node, Side } from './side.ts'

export type Comparable =
  | string
  | number
  | boolean
  | null
  | readonly Comparable[]
  | { readonly [field: string]: Comparable }

/** The timestamps of the setup records begin this long before the start of the run. */
export const RECORDS_BEFORE_START_MS = 3_600_000
const RECORD_TIMES_MS = 100_000

/** Fields that identify a list element. From each row, the first field with a meaningful value is used. */
const IDENTITY = [
  ['name', 'topicName', 'topic', 'topicId', 'groupId', 'group', 'apiKey', 'key'],
  ['partitionIndex', 'partition', 'partitionId', 'index', 'nodeId', 'brokerId', 'replicaId'],
  ['memberId', 'groupInstanceId'],
  ['user', 'entity', 'entityType', 'mechanism'],
  ['entityName'],
  ['resourceType'],
  ['resourceName'],
  ['logDir'],
  ['batchIndex'],
  ['principalName'],
]

const WORDING = new Set(['errorMessage', 'batchIndexErrorMessage', 'documentation'])

/**
 * Fields whose values are arbitrary and are not compared. The exceptions are the listed sentinel values, which mean
 * "none".
 */
const ARBITRARY = new Map<string, readonly (string | number)[]>([
  ['clusterId', []],
  ['tokenId', ['']],
  ['logDir', ['']],
  ['producerId', [-1]],
  ['sessionId', [0]],
  ['controllerId', [-1]],
  ['finalizedFeaturesEpoch', [-1]],
  ['brokerEpoch', [-1]],
  ['totalBytes', [-1]],
  ['usableBytes', [-1]],
  ['clientHost', ['']],
])

/** Kavka's own tagged fields. The decoder supplies a default for an absent one, but Kafka's recordings lack it. */
const OWN_TAGGED_FIELDS = new Set([
  'gaps',
  'reclaimableBytes',
  'staticCredentials',
  'directoryId',
  'device',
  'metadataLogDir',
  'metadataDevice',
  'uncleanableReason',
  'blockedDeadLetters',
])

const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g

/** Match the data directories and addresses of test clusters. */
const PLACES = /\/[^,]*\/(?:apache-kafka|kavka-cluster)-\w+/g
const ADDRESSES = /127\.0\.0\.1:\d+/g

export function comparable(value: unknown, side: Side, field = ''): Comparable {
  if (value === null || value === undefined) return null
  if (Buffer.isBuffer(value)) {
    if (field === 'hmac' && value.length > 0) return '(hmac)'
    return field === 'records' ? batches(value, side) : value.toString('latin1')
  }
  if (Array.isArray(value)) return list(value, side, field)
  if (typeof value === 'object') {
    return Object.fromEntries(
      Object.entries(value)
        .filter(([name, inner]) => !OWN_TAGGED_FIELDS.has(name) || !isDefault(inner))
        .map(([name, inner]): [string, Comparable] => [name, comparable(inner, side, name)]),
    )
  }
  if (typeof value === 'bigint') return String(value)
  if (typeof value === 'boolean') return value
  return scalar(value as string | number, side, field)
}

function isDefault(value: unknown): boolean {
  return value === 0 || value === '' || (Array.isArray(value) && value.length === 0)
}

function scalar(value: string | number, side: Side, field: string): string | number {
  if (WORDING.has(field)) return value === '' ? '' : '(text)'
  const meaningful = ARBITRARY.get(field)
  if (meaningful !== undefined) return meaningful.includes(value) ? value : `(${field})`
  if (typeof value === 'number') return field === 'port' ? portName(value, side) : timeName(value, side)
  if (field.endsWith('opicId') || field.endsWith('irectoryId')) return idName(value, side)
  return value.replace(UUID, '(uuid)').replace(PLACES, '(folder)').replace(ADDRESSES, '(address)')
}

function portName(port: number, { cluster }: Side): string | number {
  const isIt = (node: Node): boolean => node.port === port
  const [broker, controller] = [cluster.nodes.findIndex(isIt), cluster.controllers.findIndex(isIt)]
  if (broker >= 0) return `(port of node ${broker + 1})`
  return controller >= 0 ? `(port of controller ${controller + 1})` : port
}

function timeName(value: number, side: Side): string | number {
  const sinceRecords = value - side.startedMs + RECORDS_BEFORE_START_MS
  if (sinceRecords < 0 || sinceRecords > 2 * RECORDS_BEFORE_START_MS) return value
  return sinceRecords < RECORD_TIMES_MS ? `(time of records + ${sinceRecords} ms)` : '(time)'
}

function idName(id: string, side: Side): string {
  if (id === ZERO_UUID) return '(zero)'
  for (const [topic, known] of side.topicIds) if (known === id) return `(id of ${topic})`
  return '(uuid)'
}

/** Lists of named elements become unordered. Other lists keep their order. */
function list(elements: readonly unknown[], side: Side, field: string): Comparable {
  const plain = elements.map((element) => comparable(element, side, field))
  if (!plain.every((element) => typeof element === 'object' && element !== null)) return plain
  const named: Record<string, Comparable> = {}
  for (const element of plain) {
    const name = identityOf(element as Readonly<Record<string, Comparable>>)
    let unique = name
    for (let count = 2; unique in named; count++) unique = `${name} #${count}`
    named[unique] = element
  }
  return named
}

function identityOf(element: Readonly<Record<string, Comparable>>): string {
  const saysSomething = (value: Comparable | undefined): boolean =>
    value !== undefined && value !== null && value !== '' && value !== '(zero)'
  const values = IDENTITY.flatMap((fields) =>
    fields
      .map((field) => element[field])
      .filter(saysSomething)
      .slice(0, 1),
  )
  return values.length === 0
    ? '·'
    : values.map((value) => (typeof value === 'object' ? Object.keys(value!).toSorted().join(' + ') : value)).join(' ')
}

function batches(records: Buffer, side: Side): Comparable {
  return Array.from(batchesIn(records), (step) => {
    if (step.kind !== 'complete') return step.kind
    const { crc: _, ...header } = readBatchHeader(records, step.at)
    return comparable(header, side)
  })
}
