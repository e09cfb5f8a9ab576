import { ApiKey, ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { IncrementalAlterConfigsResponse } from '@kavka/protocol'
import { CLUSTER_ID, TestCluster, testUuid } from '../../testing/test-cluster.ts'
import { wireFeatures } from '../../testing/wire-features.ts'

const VALIDATION = 'confluent.value.schema.validation'
const FEATURES = {
  withoutRegistry: wireFeatures,
  withRegistry: [...wireFeatures, { name: 'kavka.schema.registry', minSupportedVersion: 0, maxSupportedVersion: 1 }],
}

function register(
  cluster: TestCluster,
  id: number,
  kind: keyof typeof FEATURES,
  apiKey: number = ApiKey.BrokerRegistration,
): number {
  const listeners = [{ name: 'PLAINTEXT', host: 'localhost', port: 9000 + id, securityProtocol: 0 }]
  const node = { brokerId: id, controllerId: id, clusterId: CLUSTER_ID, incarnationId: testUuid(id), listeners }
  const body = { ...node, features: FEATURES[kind], rack: null, logDirs: [testUuid(id)], previousBrokerEpoch: -1 }
  return cluster.request<{ errorCode: number }>(apiKey, 0, body).errorCode
}

function clusterWithTopic(configs: Record<string, string> = {}): TestCluster {
  const cluster = new TestCluster()
  register(cluster, 1, 'withRegistry')
  cluster.heartbeat(1)
  cluster.createTopic('orders', [[1]], configs)
  return cluster
}

function set(cluster: TestCluster, name: string, value: string): string | null {
  const configs = [{ name, value, configOperation: 0 }]
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: 'orders', configs }]
  const { responses } = cluster.request<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, {
    resources,
  })
  return responses[0]!.errorMessage ?? null
}

test.each([VALIDATION, 'redpanda.key.schema.id.validation', 'kavka.value.schema.payload.validation'])(
  '%s needs the registry on every broker',
  (name) => {
    const cluster = clusterWithTopic({ [name]: 'true' })
    expect(register(cluster, 2, 'withoutRegistry')).toBe(ErrorCode.NONE)
    expect([set(cluster, 'retention.ms', '1'), set(cluster, name, 'false')]).toEqual([null, null])
    expect(set(cluster, name, 'TRUE')).toContain('broker 2 does not run the built-in schema registry')
    expect(() => cluster.createTopic('other', [[1]], { [name]: 'true' })).toThrow('kavka.schema.registry.enable=true')
  },
)

test('conflicting settings and internal topics are rejected', () => {
  const strategy = 'io.confluent.kafka.serializers.subject.RecordNameStrategy'
  const cluster = clusterWithTopic({ [VALIDATION]: 'true', 'confluent.value.subject.name.strategy': strategy })
  expect(set(cluster, 'redpanda.value.subject.name.strategy', 'RecordNameStrategy')).toBeNull()
  expect(set(cluster, 'redpanda.value.subject.name.strategy', 'TopicNameStrategy')).toContain('differ')
  expect(set(cluster, 'confluent.key.subject.name.strategy', 'com.example.Strategy')).toContain('must be one of')
  expect(set(cluster, 'errors.deadletterqueue.group.enable', 'true')).toContain('dead-letter records')
  expect(() => cluster.createTopic('_schemas', [[1]], { [VALIDATION]: 'true' })).toThrow('internal topic')
})
