import { ApiKey, ErrorCode, nodeId, NO_RESERVATION, RESERVATION_SETTING, SchemaIdGapCause } from '@kavka/protocol'
import { formatMigrationDuty } from '../../quorum-controller/duties.ts'
import { jsonRecordCodec } from '../../testing/json-record-codec.ts'
import { TestCluster } from '../../testing/test-cluster.ts'
import { clusterSettingsOf } from '../backup/cluster-settings.ts'
import { schemaIdGap } from '../configs/schema-id-gap.ts'
import type { ApiError } from '../decision.ts'
import { logIdOf } from '../log-id.ts'
import { reservedSchemaIds } from '../schema-ids/reservation.ts'
import { imageOf, recordsOf } from '../snapshot.ts'
import { formatLevel } from './format-level.ts'
import { HANDOVER_FEATURE } from './handover.ts'
import { LOG_ID_SETTING } from './legacy-records.ts'

const SETTING = 'kavka.schema.registry.reserved.ids'
const BROKER = 4
const RANGE = { owner: 'topic', floor: 0, ceiling: 1_000 }

function migrate(cluster: TestCluster, ...voterIds: number[]): number {
  cluster.apply(formatMigrationDuty(voterIds.map(nodeId)).decide(cluster.context))
  return formatLevel(cluster.image)
}

const reserve = (cluster: TestCluster): number => cluster.request<ApiError>(ApiKey.ReserveSchemaIds, 0, RANGE).errorCode

test.each([
  ['topic:0:1000', { ...NO_RESERVATION, ...RANGE }],
  ['linked+7:9:9', { owner: '', floor: 9, ceiling: 9, gapCause: SchemaIdGapCause.LINK, gap: 7 }],
  ['restored+7:9:9', { owner: '', floor: 9, ceiling: 9, gapCause: SchemaIdGapCause.RESTORE, gap: 7 }],
])('the migration moves the log ID and the reservation %s out of the configs', (value, schemaIds) => {
  const cluster = new TestCluster().unfinalized()
  cluster.commit([
    { kind: 'config', ...LOG_ID_SETTING, value: '5-stored' },
    { kind: 'config', ...RESERVATION_SETTING, value },
  ])
  const before = cluster.image
  migrate(cluster)
  const snapshot = jsonRecordCodec.decode(jsonRecordCodec.encode(recordsOf(cluster.image)))
  const image = imageOf(snapshot, cluster.image.offset, cluster.image.epoch)
  expect([image.logId, image.schemaIds]).toEqual(['5-stored', schemaIds])
  expect(JSON.stringify(snapshot)).not.toMatch(/reserved\.ids|log\.id/)
  expect(new Set(clusterSettingsOf(image).settings)).toEqual(new Set(clusterSettingsOf(before).settings))
})

test('the migration keeps a reservation that is newer than the setting', () => {
  const cluster = new TestCluster().unfinalized()
  cluster.commit([{ kind: 'config', ...RESERVATION_SETTING, value: 'topic:0:10' }])
  reserve(cluster)
  migrate(cluster)
  expect(reservedSchemaIds(cluster.image)).toMatchObject(RANGE)
})

/** Broker 2 and controller 8 have the registrations of 0.7.0, which are accepted only at level 5. */
function stoppedCluster(): TestCluster {
  const cluster = new TestCluster().start(1)
  cluster.register(2, { lacks: HANDOVER_FEATURE.name })
  cluster.registerController(8, HANDOVER_FEATURE.name)
  return cluster.unfinalized()
}

test('the migration waits for every broker and voter, and gives the log an ID', () => {
  const cluster = stoppedCluster()
  expect(migrate(cluster)).toBe(4)
  cluster.start(2)
  expect(migrate(cluster, 7)).toBe(4)
  expect(migrate(cluster, 8)).toBe(4)
  cluster.registerController(8, '')
  expect(migrate(cluster, 8)).toBe(5)
  expect(logIdOf(cluster.image)).toMatch(/^0-/)
})

test('the migration does not wait for a former voter', () => {
  const cluster = stoppedCluster().start(2)
  cluster.registerController(7, '')
  expect(migrate(cluster, 7)).toBe(5)
})

test('only deleting the setting removes a gap in the schema IDs', () => {
  const cluster = new TestCluster()
  cluster.commit(schemaIdGap(cluster.context, '_schemas'))
  expect(reserve(cluster)).toBe(ErrorCode.INVALID_CONFIG)
  for (const value of ['topic:0:1000', 'malformed', `topic:0:${'9'.repeat(30)}`])
    expect(cluster.setConfig(BROKER, '', SETTING, value)).toBe(ErrorCode.INVALID_CONFIG)
  expect(reservedSchemaIds(cluster.image).floor).toBeGreaterThanOrEqual(10_000)
  cluster.setConfig(BROKER, '', SETTING, null)
  expect(reservedSchemaIds(cluster.image)).toBe(NO_RESERVATION)
})

test('replacing all cluster settings keeps the reserved schema IDs', () => {
  const cluster = new TestCluster()
  reserve(cluster)
  const resources = [{ resourceType: BROKER, resourceName: '', configs: [{ name: 'min.insync.replicas', value: '1' }] }]
  expect(cluster.request(ApiKey.AlterConfigs, 2, { resources })).toMatchObject({ responses: [{ errorCode: 0 }] })
  expect(reservedSchemaIds(cluster.image)).toMatchObject(RANGE)
})
