/** Generates requests for a Kafka API from its codec: some name the private state, and some ask for everything. */
import type { BrokerConnection } from '@kavka/client'
import { placementIntent, reportRequest, Writer, ZERO_UUID } from '@kavka/protocol'
import type { ApiDescription, ApiName, QueryOf, ReportKind } from '@kavka/protocol'
import { fill, listsOf, shapeOf } from '../../../request-sweep/request-shapes.ts'
import { disclosedBy, PRIVATE } from './private-state.ts'
import type { PrivateIds } from './private-state.ts'

export interface KafkaCall {
  readonly api: ApiDescription
  readonly version: number
  readonly body: object
}

type Values = (field: string) => unknown

const ANY = 1
const TOPIC_RESOURCE = 2
/** Makes filters match everything, fetches return records, and the other requests valid. */
const WIDEST: Readonly<Record<string, unknown>> = {
  ...{ resourceTypeFilter: ANY, patternTypeFilter: ANY, operation: ANY, permissionType: ANY },
  ...{ resourceNameFilter: null, principalFilter: null, hostFilter: null, configurationKeys: null, cursor: null },
  ...{ resourceType: TOPIC_RESOURCE, resourceTypes: TOPIC_RESOURCE, maxRecords: 10 },
  ...{ statesFilter: [], typesFilter: [], stateFilters: [], producerIdFilters: [], forgottenTopicsData: [] },
  ...{ memberId: 'member', acknowledgementBatches: [], change: null },
  ...{ acks: -1, clientSoftwareName: 'walk', clientSoftwareVersion: '1' },
}

/** The type makes a new kind of report a compile error here. */
const REPORT_QUERIES: { readonly [Kind in ReportKind]: readonly QueryOf<Kind>[] } = {
  groups: [null],
  group: [PRIVATE.group, PRIVATE.shareGroup],
  health: ['thorough'],
  self: [null],
  startup: [null],
  topics: [null, PRIVATE.topic],
  tiers: [null, PRIVATE.topic],
  clients: [null],
  load: [null],
  traffic: [null],
  positions: [[]],
  'transactional-ids': [[0, 1, 2]],
  'placement-status': [null],
  'placement-plan': [
    { intent: placementIntent({ type: 'replication-factor', topics: null, replicationFactor: 1 }), cordon: null },
  ],
}

export function kafkaCallsOf(api: ApiDescription, versions: 'all' | 'latest', ids: PrivateIds): KafkaCall[] {
  const latest = api.versions[1] - Number(api.latestVersionUnstable)
  const first = versions === 'all' ? api.versions[0] : latest
  const calls: KafkaCall[] = []
  for (let version = first; version <= latest; version++) {
    const bodies = api.name === 'DescribeReport' ? reportBodies() : bodiesOf(api, version, ids)
    // The first request names the private state, and must be valid in every version.
    encoded(api, version, bodies[0]!)
    const distinct = new Map(bodies.filter((body) => isEncodable(api, version, body)).map((one) => [textOf(one), one]))
    calls.push(...distinct.values().map((body) => ({ api, version, body })))
  }
  return calls
}

/** Sends the calls in order, and reconnects when the node closes the connection. Returns the disclosures. */
export async function walkKafka(
  calls: readonly KafkaCall[],
  connect: () => Promise<BrokerConnection>,
): Promise<string[]> {
  const found = new Set<string>()
  let connection = await connect()
  for (const { api, version, body } of calls) {
    if (!connection.isOpen) connection = await connect()
    const open = connection
    const response = await open.requestInVersion(api.name as ApiName, version, body).catch((error: unknown) => {
      if (open.isOpen) throw error
      return {}
    })
    for (const text of disclosedBy(textOf(response), encoded(api, version, body))) found.add(`${api.name}: ${text}`)
  }
  connection.close()
  return [...found]
}

function bodiesOf(api: ApiDescription, version: number, ids: PrivateIds): object[] {
  const shape = shapeOf(api, version)
  const group = api.name.includes('Share') ? PRIVATE.shareGroup : PRIVATE.group
  const named: Values = (field) => {
    if (/^(groupIds?|groups|groupsNames|key|coordinatorKeys)$/.test(field)) return group
    if (/^transactionalIds?$/.test(field)) return PRIVATE.transactionalId
    if (/principalName|entityName|userName/i.test(field)) return PRIVATE.user
    if (/^(name|topic|resourceName)$|topicNames?$/i.test(field)) return PRIVATE.topic
    return field === 'topicId' ? ids.topicId : undefined
  }
  const byId =
    (id: string, name: string | null): Values =>
    (field) =>
      field === 'topicId' ? id : field === 'name' ? name : undefined
  const ofGroup: Values = (field) => (named(field) === group ? group : undefined)
  const build = (values: Values, override: Readonly<Record<string, unknown>> = {}): object =>
    fill(shape, {
      list: '',
      length: 1,
      valueOf(path) {
        const field = path.slice(path.lastIndexOf('.') + 1)
        if (field === 'partitionMaxBytes' && api.name === 'Fetch') return 1e6
        if (path in override) return override[path]
        if (isUuidList(shape, path)) return [ids.topicId]
        return field in WIDEST ? WIDEST[field] : values(field)
      },
    })
  return [
    build(named),
    ...[ids.topicId, ids.deletedTopicId].flatMap((id) => [null, ''].map((name) => build(byId(id, name)))),
    // A null or empty list often selects everything.
    ...listsOf(shape).flatMap((list) => [null, []].map((all) => build(ofGroup, { [list]: all }))),
  ]
}

function isUuidList(shape: unknown, path: string): boolean {
  const field = path
    .split('.')
    .reduce((parent, name) => ([parent].flat()[0] as Readonly<Record<string, unknown>>)[name], shape)
  return Array.isArray(field) && field[0] === ZERO_UUID
}

function reportBodies(): object[] {
  return Object.entries(REPORT_QUERIES).flatMap(([kind, queries]) =>
    queries.map((query) => reportRequest(kind as ReportKind, query)),
  )
}

function encoded(api: ApiDescription, version: number, body: object): string {
  const writer = new Writer()
  api.requestCodec.encode(writer, body, version)
  return Buffer.concat(writer.toBuffers()).toString('latin1')
}

/** The codec rejects null for a field that is not nullable. */
function isEncodable(api: ApiDescription, version: number, body: object): boolean {
  try {
    encoded(api, version, body)
    return true
  } catch {
    return false
  }
}

function textOf(value: unknown): string {
  if (Buffer.isBuffer(value)) return value.toString('latin1')
  if (typeof value !== 'object' || value === null) return String(value)
  return `{${Object.values(value).map(textOf).join(' ')}}`
}
