import { ApiKey, ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type {
  CreateAclsResponse,
  CreateTopicsResponse,
  DeleteAclsResponse,
  DeleteTopicsResponse,
} from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'
import { checkReadableParts, registeredFeatures } from '../features/readable-parts.ts'
import { StandardAuthorizer } from './standard-authorizer.ts'
import { describeAcls } from './describe-acls.ts'

const STANDARD = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
const guarded = (): TestCluster => {
  const cluster = new TestCluster({ properties: { 'authorizer.class.name': STANDARD, 'super.users': 'User:root' } })
  cluster.principal = 'User:root'
  return cluster
}

const ENTRY = {
  resourceType: 2,
  resourceName: 'orders',
  resourcePatternType: 3,
  principal: 'User:ann',
  host: '*',
  operation: 3,
  permissionType: 3,
}
const EVERYTHING = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
}

function create(cluster: TestCluster, ...creations: readonly object[]): number[] {
  const response = cluster.request<CreateAclsResponse>(ApiKey.CreateAcls, 3, {
    creations: creations.map((one) => ({ ...ENTRY, ...one })),
  })
  return response.results.map(({ errorCode }) => errorCode)
}

test('creating an ACL is idempotent, and invalid ACLs do not affect valid ones', () => {
  const cluster = guarded()
  const wrong = [
    { resourceType: 4 },
    { resourceName: '' },
    { resourceType: 1 },
    { resourceType: 9 },
    { resourcePatternType: 2 },
    { operation: 1 },
    { permissionType: 1 },
    { principal: 'ann' },
  ]
  expect(create(cluster, {}, {}, { host: '10.0.0.1' }, ...wrong)).toEqual([
    0,
    0,
    0,
    ...wrong.map(() => ErrorCode.INVALID_REQUEST),
  ])
  expect(create(cluster, {})).toEqual([0])
  expect(cluster.image.acls.byId.size).toBe(2)
  expect(describeAcls(cluster.image, EVERYTHING).resources).toMatchObject([
    { resourceName: 'orders', patternType: 3, acls: [{}, {}] },
  ])
})

test('filters select ACLs by name, pattern type and matching resource', () => {
  const cluster = guarded()
  create(cluster, {}, { resourceName: 'ord', resourcePatternType: 4 }, { resourceName: '*' }, { resourceName: 'other' })
  const found = (filter: object): (string | undefined)[] => {
    return describeAcls(cluster.image, { ...EVERYTHING, ...filter })
      .resources!.map(({ resourceName }) => resourceName)
      .toSorted()
  }
  expect(found({ resourceNameFilter: 'orders', patternTypeFilter: 2 })).toEqual(['*', 'ord', 'orders'])
  expect(found({ resourceNameFilter: 'orders' })).toEqual(['orders'])
  expect(found({ patternTypeFilter: 4 })).toEqual(['ord'])
  expect(found({ principalFilter: 'User:bob' })).toEqual([])
  expect(found({ operation: 4 })).toEqual([])
  const filters = [
    { ...EVERYTHING, resourceNameFilter: 'orders', patternTypeFilter: 2 },
    { ...EVERYTHING, operation: 99 },
  ]
  const { filterResults } = cluster.request<DeleteAclsResponse>(ApiKey.DeleteAcls, 3, { filters })
  expect(filterResults.map(({ errorCode, matchingAcls }) => [errorCode, matchingAcls?.length])).toEqual([
    [0, 3],
    [ErrorCode.INVALID_REQUEST, undefined],
  ])
  expect(found({})).toEqual(['other'])
})

test('ACL requests fail with SECURITY_DISABLED without an authorizer', () => {
  expect(create(new TestCluster(), {})).toEqual([ErrorCode.SECURITY_DISABLED])
})

test('the controller authorizes the requesting principal and hides resources that it cannot describe', () => {
  const cluster = guarded().start(1)
  cluster.createTopic('secret', [[1]])
  cluster.createTopic('seen', [[1]])
  create(
    cluster,
    { resourceName: 'mine', resourcePatternType: 4, operation: 5 },
    { resourceName: 'seen', operation: 8 },
  )
  cluster.principal = 'User:ann'
  expect(cluster.request(ApiKey.CreateAcls, 3, { creations: [ENTRY] })).toMatchObject({
    results: [{ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED }],
  })

  const wanted = ['mine-1', 'yours'].map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }))
  const created = cluster.request<CreateTopicsResponse>(ApiKey.CreateTopics, 7, {
    topics: wanted,
    timeoutMs: 1,
    validateOnly: false,
  })
  expect(created.topics).toMatchObject([
    { name: 'mine-1', errorCode: 0, topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED },
    { name: 'yours', errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED },
  ])
  expect(created.topics[0]!.configs).toBeUndefined()

  const byName = (name: string): object => ({ name, topicId: ZERO_UUID })
  const byId = (name: string): object => ({ name: null, topicId: cluster.topic(name).id })
  const topics = [byName('secret'), byName('missing'), byName('seen'), byId('seen'), byId('secret')]
  const { responses } = cluster.request<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6, {
    topics,
    topicNames: [],
    timeoutMs: 1,
  })
  expect(responses.map(({ name, errorCode }) => [name, errorCode])).toEqual(
    ['secret', 'missing', 'seen', 'seen', null].map((name) => [name, ErrorCode.TOPIC_AUTHORIZATION_FAILED]),
  )
  expect(cluster.image.topics.byName.size).toBe(3)
})

test('a Deny for an address range overrides an Allow for a wider one', () => {
  const cluster = guarded()
  const ranges = [{ host: '10.0.0.0/8' }, { host: '10.9.0.0/16', permissionType: 2 }, { host: '10.0.0.0/33' }]
  expect(create(cluster, ...ranges)).toEqual([0, 0, ErrorCode.INVALID_REQUEST])
  const authorizer = new StandardAuthorizer({ superUsers: new Set(), allowEveryoneIfNoAclFound: false })
  const mayRead = (host: string): boolean =>
    authorizer.allows(cluster.image.acls, { principal: 'User:ann', host }, 'Read', { type: 'Topic', name: 'orders' })
  expect(['10.1.0.1', '10.9.0.1', '11.0.0.1'].map(mayRead)).toEqual([true, false, false])
})

test('address ranges and nodes that would ignore them exclude each other', () => {
  const older = registeredFeatures.filter(({ name }) => !name.endsWith('aclAddressRanges'))
  const cluster = guarded()
  create(cluster, { host: '10.9.0.0/16', permissionType: 2 })
  expect(checkReadableParts(cluster.image, older)?.errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION)
  cluster.request(ApiKey.DeleteAcls, 3, { filters: [EVERYTHING] })
  expect(checkReadableParts(cluster.image, older)).toBeNull()
  const features = older.map(({ name, min, max }) => ({ name, minSupportedVersion: min, maxSupportedVersion: max }))
  const listeners = [{ name: 'CONTROLLER', host: 'old', port: 9093, securityProtocol: 0 }]
  cluster.request(ApiKey.ControllerRegistration, 0, { controllerId: 9, incarnationId: ZERO_UUID, listeners, features })
  expect(create(cluster, { host: '10.9.0.0/16' })).toEqual([ErrorCode.UNSUPPORTED_VERSION])
  expect(create(cluster, { host: '10.9.0.1' })).toEqual([ErrorCode.NONE])
})
