import { ApiKey, ErrorCode, NO_RESERVATION, SchemaIdGapCause } from '@kavka/protocol'
import { bootstrapDuty } from '../../quorum-controller/duties.ts'
import { jsonRecordCodec } from '../../testing/json-record-codec.ts'
import { TestCluster } from '../../testing/test-cluster.ts'
import { clusterSettingsOf } from '../backup/cluster-settings.ts'
import { schemaIdGap } from '../configs/schema-id-gap.ts'
import type { ApiError } from '../decision.ts'
import { logIdOf } from '../log-id.ts'
import { reservedSchemaIds } from '../schema-ids/reservation.ts'
import { imageOf, recordsOf } from '../snapshot.ts'

const SETTING = 'kavka.schema.registry.reserved.ids'
const [BROKER, BROKER_LOGGER] = [4, 8]
const RANGE = { owner: 'topic', floor: 0, ceiling: 1_000 }

const reserve = (cluster: TestCluster): number => cluster.request<ApiError>(ApiKey.ReserveSchemaIds, 0, RANGE).errorCode

test('before finalization, the records are those of release 0.4.0', () => {
  const cluster = new TestCluster().unfinalized()
  cluster.apply(bootstrapDuty(5).decide(cluster.context))
  reserve(cluster)
  expect(cluster.batches.slice(-2).flat()).toEqual([
    {
      kind: 'config',
      resourceType: BROKER_LOGGER,
      resourceName: 'metadata-log',
      name: 'kavka.metadata.log.id',
      value: logIdOf(cluster.image),
    },
    { kind: 'config', resourceType: BROKER, resourceName: '', name: SETTING, value: 'topic:0:1000' },
  ])
})

test.each([
  ['topic:0:1000', { ...NO_RESERVATION, ...RANGE }],
  ['linked+7:9:9', { owner: '', floor: 9, ceiling: 9, gapCause: SchemaIdGapCause.LINK, gap: 7 }],
  ['restored+7:9:9', { owner: '', floor: 9, ceiling: 9, gapCause: SchemaIdGapCause.RESTORE, gap: 7 }],
])('finalization moves the log ID and the reservation %s out of the configs', (value, schemaIds) => {
  const cluster = new TestCluster().unfinalized()
  cluster.apply(bootstrapDuty(5).decide(cluster.context))
  cluster.setConfig(BROKER, '', SETTING, value)
  const before = cluster.image
  cluster.setFormatLevel(5)
  const snapshot = jsonRecordCodec.decode(jsonRecordCodec.encode(recordsOf(cluster.image)))
  const image = imageOf(snapshot, cluster.image.offset, cluster.image.epoch)
  expect([image.logId, image.schemaIds]).toEqual([logIdOf(before), schemaIds])
  expect(JSON.stringify(snapshot)).not.toMatch(/reserved\.ids|log\.id/)
  expect(new Set(clusterSettingsOf(image).settings)).toEqual(new Set(clusterSettingsOf(before).settings))
})

test.each([4, 5])('at format level %d, only deleting the setting removes a gap in the schema IDs', (level) => {
  const cluster = new TestCluster().unfinalized()
  cluster.setFormatLevel(level)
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
