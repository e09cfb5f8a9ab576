/** Resources that are stored in the metadata log. */
import { ConfigResourceType } from '@kavka/protocol'
import { times } from './limited-node.ts'
import type { SweepCase } from './limited-node.ts'

const ALLOW_READ = { resourceType: 2, resourcePatternType: 3, host: '*', operation: 3, permissionType: 3 }
const CREDENTIAL = { mechanism: 1, iterations: 4_096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) }

const namesOf = (round: number, count: number, length = 0): string[] =>
  times(count, (index) => `name-${round}-${index}`.padEnd(length, 'x'))

function topics(count: number, numPartitions: number, configs: { name: string; value: string }[] = []): SweepCase {
  return {
    list: '/topics',
    round: (node, round) => {
      const created = namesOf(round, count).map((name) => ({ name, numPartitions, replicationFactor: 1, configs }))
      return node.ask('CreateTopics', [{ topics: created, timeoutMs: 60_000 }])
    },
  }
}

function configs(resourceType: number, name: string, value: string, count: number, nameLength: number): SweepCase {
  return {
    list: '/overview',
    round: (node, round) => {
      const resources = namesOf(round, count, nameLength).map((resourceName) => ({
        resourceType,
        resourceName,
        configs: [{ name, configOperation: 0, value }],
      }))
      return node.ask('IncrementalAlterConfigs', [{ resources }])
    },
  }
}

function acls(count: number, length: number): SweepCase {
  return {
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
    list: '/acls',
    round: (node, round) => {
      const creations = namesOf(round, count, length).map((name) => ({
        ...ALLOW_READ,
        resourceName: name,
        principal: `User:${name}`,
      }))
      return node.ask('CreateAcls', [{ creations }])
    },
  }
}

function users(count: number, length: number): SweepCase {
  return {
    list: '/users',
    round: (node, round) =>
      node.ask('AlterUserScramCredentials', [
        { upsertions: namesOf(round, count, length).map((name) => ({ ...CREDENTIAL, name })) },
      ]),
  }
}

function quotas(count: number, length: number): SweepCase {
  return {
    list: '/quotas',
    round: (node, round) => {
      const entries = namesOf(round, count, length).map((entityName) => ({
        entity: [{ entityType: 'client-id', entityName }],
        ops: [{ key: 'producer_byte_rate', value: 1e9 }],
      }))
      return node.ask('AlterClientQuotas', [{ entries }])
    },
  }
}

const THROTTLED_REPLICAS = times(4_000, (partition) => `${partition}:1`).join()

export const metadataCases: Readonly<Record<string, SweepCase>> = {
  topics: topics(500, 1),
  partitions: topics(1, 1_000),
  'topic-configs': topics(40, 1, [{ name: 'leader.replication.throttled.replicas', value: THROTTLED_REPLICAS }]),
  'group-configs': configs(ConfigResourceType.GROUP, 'consumer.session.timeout.ms', '50000', 2_000, 200),
  'client-metrics': configs(ConfigResourceType.CLIENT_METRICS, 'metrics', 'm'.repeat(30_000), 30, 0),
  acls: acls(5_000, 0),
  'long-acls': acls(100, 10_000),
  users: users(2_000, 0),
  'long-users': users(100, 10_000),
  quotas: quotas(5_000, 0),
  'long-quotas': quotas(100, 10_000),
  'delegation-tokens': {
    hasLogin: true,
    properties: { 'delegation.token.secret.key': 'sweep-token-secret' },
    list: '/overview',
    round: (node, round) => {
      const renewers = namesOf(round, 20, 1_000).map((principalName) => ({ principalType: 'User', principalName }))
      return node.ask(
        'CreateDelegationToken',
        times(100, () => ({ renewers, maxLifetimeMs: -1 })),
      )
    },
  },
}
