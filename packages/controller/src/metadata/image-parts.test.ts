import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { AlterClientQuotasResponse, BrokerRegistrationResponse, NodeId } from '@kavka/protocol'
import { contentOf } from '../testing/describe-image.ts'
import { jsonRecordCodec } from '../testing/json-record-codec.ts'
import { TestCluster, testUuid } from '../testing/test-cluster.ts'
import { wireFeatures } from '../testing/wire-features.ts'
import type { PartRecord } from './image-parts.ts'
import { imageOf, recordsOf } from './snapshot.ts'

const entry = {
  id: testUuid(1),
  resourceType: 2,
  resourceName: 'orders',
  patternType: 4,
  principal: 'User:a',
  host: '*',
  operation: 3,
  permissionType: 3,
}
const keys = { salt: Buffer.from('1'), storedKey: Buffer.from('2'), serverKey: Buffer.from('3') }
const token = {
  owner: 'User:a',
  requester: 'User:b',
  renewers: ['User:c'],
  issueTimestamp: 1,
  maxTimestamp: 3,
  expirationTimestamp: 2,
}
const entity = [{ entityType: 'user', entityName: null }]

/** Records of every kind. After they are replayed, no part is empty. */
const records: readonly PartRecord[] = [
  { kind: 'access-control-entry', ...entry },
  { kind: 'access-control-entry', ...entry, id: testUuid(2), resourceName: 'invoices' },
  { kind: 'remove-access-control-entry', id: testUuid(1) },
  { kind: 'client-quota', entity, key: 'request_percentage', value: 0.1, remove: false },
  { kind: 'client-quota', entity, key: 'producer_byte_rate', value: 5, remove: false },
  { kind: 'client-quota', entity, key: 'producer_byte_rate', value: 0, remove: true },
  { kind: 'delegation-token', ...token, tokenId: 'x' },
  { kind: 'delegation-token', ...token, tokenId: 'y' },
  { kind: 'remove-delegation-token', tokenId: 'x' },
  { kind: 'user-scram-credential', name: 'alice', mechanism: 1, iterations: 4096, ...keys },
  { kind: 'user-scram-credential', name: 'alice', mechanism: 2, iterations: 4096, ...keys },
  { kind: 'remove-user-scram-credential', name: 'alice', mechanism: 1 },
]

test('a snapshot restores every part, and every part can be emptied', () => {
  const cluster = new TestCluster()
  const before = contentOf(cluster.image)
  cluster.commit(jsonRecordCodec.decode(jsonRecordCodec.encode(records)))
  const { image } = cluster
  expect([image.acls.byId, image.clientQuotas, image.delegationTokens, image.scram].map(({ size }) => size)).toEqual([
    1, 1, 1, 1,
  ])
  const copy = imageOf(jsonRecordCodec.decode(jsonRecordCodec.encode(recordsOf(image))), image.offset, image.epoch)
  expect(contentOf(copy)).toEqual(contentOf(image))
  cluster.commit([
    { kind: 'remove-access-control-entry', id: testUuid(2) },
    { kind: 'client-quota', entity, key: 'request_percentage', value: 0, remove: true },
    { kind: 'remove-delegation-token', tokenId: 'y' },
    { kind: 'remove-user-scram-credential', name: 'alice', mechanism: 2 },
  ])
  expect(contentOf(cluster.image)).toEqual(before)
})

test('a part that no record touches is the same object in the next image', () => {
  const cluster = new TestCluster()
  const before = cluster.image
  cluster.commit([records[0]!])
  expect(cluster.image.scram).toBe(before.scram)
  expect(cluster.image.acls).not.toBe(before.acls)
})

describe('with a node of an older version', () => {
  const oldFeatures = wireFeatures.filter(({ name }) => name !== 'kavka.metadata.clientQuotas')
  const registerOld = (cluster: TestCluster): number => {
    return cluster.request<BrokerRegistrationResponse>(ApiKey.BrokerRegistration, 4, {
      brokerId: 7,
      clusterId: cluster.settings.clusterId,
      incarnationId: testUuid(77),
      listeners: [],
      features: oldFeatures,
      rack: null,
      isMigratingZkBroker: false,
      logDirs: [testUuid(7)],
      previousBrokerEpoch: -1,
    }).errorCode
  }
  const limit = (cluster: TestCluster): number => {
    const entries = [{ entity, ops: [{ key: 'producer_byte_rate', value: 1, remove: false }] }]
    return cluster.request<AlterClientQuotasResponse>(ApiKey.AlterClientQuotas, 1, { entries, validateOnly: false })
      .entries[0]!.errorCode
  }

  test('records that it cannot read are rejected until it is upgraded', () => {
    const cluster = new TestCluster()
    expect(registerOld(cluster)).toBe(ErrorCode.NONE)
    expect(limit(cluster)).toBe(ErrorCode.UNSUPPORTED_VERSION)
    expect(cluster.image.clientQuotas.size).toBe(0)
    cluster.sessions.ended(7 as NodeId, cluster.image.brokers.get(7 as NodeId)!.epoch)
    cluster.register(7)
    expect(cluster.image.brokers.get(7 as NodeId)!.features.has('kavka.metadata.clientQuotas')).toBe(true)
    expect(limit(cluster)).toBe(ErrorCode.NONE)
  })

  test('it cannot register while records exist that it cannot read', () => {
    const cluster = new TestCluster()
    limit(cluster)
    expect(registerOld(cluster)).toBe(ErrorCode.UNSUPPORTED_VERSION)
    cluster.commit([{ kind: 'client-quota', entity, key: 'producer_byte_rate', value: 0, remove: true }])
    expect(registerOld(cluster)).toBe(ErrorCode.NONE)
  })
})
