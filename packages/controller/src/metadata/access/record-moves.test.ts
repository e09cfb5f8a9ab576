import { ApiKey, ConfigResourceType, errorName } from '@kavka/protocol'
import type { AlterConfigsResponse, ListTrashResponse, Uuid } from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'
import { aclOperations, ALL_OPERATIONS, aclResourceTypes, CLUSTER_RESOURCE } from '../acls/operations.ts'
import type { AclOperation, AclResourceType } from '../acls/operations.ts'
import { clusterSettingsOf, restoredSettings } from '../backup/cluster-settings.ts'
import { COPY_ENABLE, TOPIC_NAME } from '../configs/dead-letter-access.ts'
import { mayCopyDeadLetters } from '../configs/dead-letter-copies.ts'
import { registeredFeatures } from '../features/readable-parts.ts'
import { decodePartRecord, encodePartRecord } from '../part-records.ts'

const DENIED = 'TOPIC_AUTHORIZATION_FAILED'
const ADMIN = 'User:ANONYMOUS'
/** As in the records of 0.7.0. */
const WITHOUT_RULES = { readRules: [], describeRules: [], deleteRules: [] }

interface AclOptions {
  readonly type?: AclResourceType
  readonly host?: string
  readonly isDenied?: boolean
  readonly isPrefix?: boolean
}

/** Every request comes from 10.0.0.1. */
class SecuredCluster extends TestCluster {
  readonly #topicId: Uuid

  constructor(properties: Readonly<Record<string, string>> = {}) {
    const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
    super({ properties: { 'authorizer.class.name': authorizer, 'super.users': ADMIN, ...properties } })
    this.start(1)
    for (const { id, epoch, ...broker } of this.image.brokers.values())
      this.commit([
        { ...broker, kind: 'register-broker', brokerId: id, brokerEpoch: epoch, features: registeredFeatures },
      ])
    this.createTopic('orders', [[1]])
    this.#topicId = this.topic('orders').id
  }

  acl(
    user: string,
    operations: readonly (AclOperation | 'All')[],
    resourceName: string,
    options: AclOptions = {},
  ): this {
    const creations = operations.map((operation) => ({
      resourceType: aclResourceTypes[options.type ?? 'Topic'],
      resourceName,
      resourcePatternType: options.isPrefix ? 4 : 3,
      principal: `User:${user}`,
      host: options.host ?? '*',
      operation: operation === 'All' ? ALL_OPERATIONS : aclOperations[operation],
      permissionType: options.isDenied ? 2 : 3,
    }))
    const count = this.image.acls.byId.size
    this.request(ApiKey.CreateAcls, 3, { creations })
    expect(this.image.acls.byId.size).toBe(count + operations.length)
    return this
  }

  revoke(user: string): this {
    const entries = [...this.image.acls.byId.values()].filter(({ principal }) => principal === `User:${user}`)
    this.commit(entries.map(({ id }) => ({ kind: 'remove-access-control-entry', id })))
    return this
  }

  /** Replays the entry from its stored form, with the given changes. */
  delete(change: Partial<typeof WITHOUT_RULES> = {}): this {
    this.request(ApiKey.DeleteTopics, 5, { topicNames: ['orders'], topics: [], timeoutMs: 0 })
    const { topic } = this.image.trash.get(this.#topicId)!
    this.commit([decodePartRecord(encodePartRecord({ ...topic, ...change, kind: 'trashed-topic' }))])
    return this
  }

  as<Response>(principal: string, apiKey: number, body: object): Response {
    this.principal = principal
    const response = this.request<Response>(apiKey, 0, body)
    this.principal = ADMIN
    return response
  }

  trashRequest(user: string, apiKey: number, more: object = {}): string {
    return errorName(
      this.as<{ errorCode: number }>(`User:${user}`, apiKey, { topicId: this.#topicId, ...more }).errorCode,
    )
  }

  restore(user: string, name = 'orders'): string {
    return this.trashRequest(user, ApiKey.RestoreTopic, { name, allowDataLoss: false })
  }

  /** Whether the user can list, restore and purge the deleted topic. */
  trashAccess(user: string): readonly boolean[] {
    const { topics } = this.as<ListTrashResponse>(`User:${user}`, ApiKey.ListTrash, {})
    return [topics.length > 0, this.restore(user) !== DENIED, this.trashRequest(user, ApiKey.PurgeTopic) !== DENIED]
  }

  configure(
    principal: string,
    settings: Record<string, string>,
    apiKey: number = ApiKey.IncrementalAlterConfigs,
  ): this {
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }))
    const resources = [{ resourceType: ConfigResourceType.GROUP, resourceName: 'workers', configs }]
    expect(this.as<AlterConfigsResponse>(principal, apiKey, { resources }).responses).toMatchObject([{ errorCode: 0 }])
    return this
  }

  copies(deadLetterTopic = 'dlq.ops', sourceTopic = 'orders'): boolean {
    return mayCopyDeadLetters(this.image, this.settings.config, { groupId: 'workers', sourceTopic, deadLetterTopic })
  }
}

describe('a deleted topic', () => {
  test.each<[string, (cluster: SecuredCluster) => SecuredCluster]>([
    ["the former owner's ACLs remain", (cluster) => cluster.delete()],
    ["the former owner's ACLs are gone", (cluster) => cluster.delete().revoke('payroll')],
    ['an earlier release deleted it', (cluster) => cluster.delete(WITHOUT_RULES)],
    [
      'a DENY applied at the deletion',
      (cluster) =>
        cluster.acl('*', ['All'], '*').acl('eve', ['All'], 'orders', { isDenied: true }).delete().revoke('eve'),
    ],
  ])('is out of reach for the next owner of its name if %s', (_name, remove) => {
    const cluster = remove(new SecuredCluster().acl('payroll', ['All'], 'orders'))
    expect(cluster.acl('eve', ['Create', 'Delete'], 'orders').trashAccess('eve')).toEqual([false, false, false])
    expect(cluster.acl('eve', ['All'], 'ord', { isPrefix: true }).trashAccess('eve')).toEqual([false, false, false])
    expect(cluster.trashAccess('ANONYMOUS')).toEqual([true, true, true])
  })

  test('is only visible to a former reader that owns the name now', () => {
    const cluster = new SecuredCluster().acl('eve', ['Read'], 'orders').delete().acl('eve', ['All'], 'orders')
    expect(cluster.trashAccess('eve')).toEqual([true, false, false])
  })

  test('stays with its owner, even if the ACLs are created again', () => {
    const cluster = new SecuredCluster().acl('payroll', ['All'], 'orders').delete().revoke('payroll')
    expect(cluster.trashAccess('payroll')).toEqual([false, false, false])
    expect(cluster.acl('payroll', ['All'], 'orders').trashAccess('payroll')).toEqual([true, true, true])
  })
})

describe('a restore from the trash', () => {
  test('needs Delete and Create, and under another name also Read', () => {
    const cluster = new SecuredCluster()
      .acl('eve', ['All'], 'mine')
      .acl('eve', ['Read', 'Delete'], 'orders')
      .delete()
      .revoke('eve')
    cluster.acl('eve', ['All'], 'mine')
    expect(cluster.as<ListTrashResponse>('User:eve', ApiKey.ListTrash, {}).topics).toEqual([])
    expect([cluster.restore('eve', 'mine'), cluster.restore('eve')]).toEqual([DENIED, DENIED])
    expect(cluster.trashRequest('eve', ApiKey.PurgeTopic)).toBe(DENIED)
    cluster.acl('eve', ['Create', 'Delete', 'DescribeConfigs'], 'orders')
    expect([cluster.restore('eve', 'mine'), cluster.restore('eve')]).toEqual([DENIED, 'NONE'])
    expect(cluster.acl('eve', ['Read'], 'orders').restore('eve', 'mine')).toBe('NONE')
  })

  test.each<[string, (cluster: SecuredCluster) => unknown]>([
    ['had no ACL', (cluster) => cluster.acl('payroll', ['All'], 'orders')],
    ['had everything but Read', (cluster) => cluster.acl('eve', ['Create', 'Delete', 'Write'], 'orders')],
    ['had Read from another network', (cluster) => cluster.acl('eve', ['Read'], 'orders', { host: '10.1.0.0/16' })],
    [
      'was denied Read',
      (cluster) => cluster.acl('*', ['Read'], '*').acl('eve', ['Read'], 'ord', { isDenied: true, isPrefix: true }),
    ],
  ])('is denied to the next owner of the name, who %s', (_name, before) => {
    const cluster = new SecuredCluster()
    before(cluster)
    cluster.delete().revoke('eve').acl('eve', ['All'], 'orders').acl('eve', ['All'], 'mine')
    expect([cluster.restore('eve'), cluster.restore('eve', 'mine')]).toEqual([DENIED, DENIED])
  })

  test.each<[string, string, AclOptions]>([
    ['eve', 'orders', {}],
    ['*', '*', {}],
    ['eve', 'ord', { isPrefix: true, host: '10.0.0.0/16' }],
  ])('may add readers if %s had Read on %s', (user, name, options) => {
    const cluster = new SecuredCluster().acl(user, ['Read', 'Delete'], name, options).delete().revoke(user)
    expect(cluster.acl('eve', ['All'], 'orders').acl('ann', ['Read'], 'orders').restore('eve')).toBe('NONE')
  })

  test('needs no Read until the name gains a reader', () => {
    const cluster = new SecuredCluster().acl('payroll', ['Read'], 'orders').delete()
    cluster.acl('ops', ['Create', 'Delete'], CLUSTER_RESOURCE.name, { type: 'Cluster' })
    expect(cluster.restore('ops')).toBe('NONE')
    expect(cluster.acl('eve', ['Read'], 'orders').restore('ops')).toBe(DENIED)
    expect(cluster.acl('ops', ['Alter'], CLUSTER_RESOURCE.name, { type: 'Cluster' }).restore('ops')).toBe('NONE')
  })

  test.each<[string, (cluster: SecuredCluster) => SecuredCluster]>([
    ['the name has no reader', (cluster) => cluster.delete()],
    ['a reader of all topics remains', (cluster) => cluster.acl('audit', ['Read'], '*').delete()],
    ['an earlier release deleted the topic', (cluster) => cluster.delete(WITHOUT_RULES)],
  ])('is denied to a next owner that has no Read yet, if %s', (_name, remove) => {
    const cluster = remove(new SecuredCluster().acl('payroll', ['All'], 'orders')).revoke('payroll')
    cluster.acl('eve', ['Create', 'Delete'], 'orders')
    expect([cluster.restore('eve'), cluster.restore('ANONYMOUS')]).toEqual([DENIED, 'NONE'])
  })

  test('needs no Read if the topic had no readers and has none', () => {
    expect(new SecuredCluster().acl('ops', ['Create', 'Delete'], 'orders').delete().restore('ops')).toBe('NONE')
  })

  test('is denied if the removal of the last ACL has opened the name to everyone', () => {
    const cluster = new SecuredCluster({ 'allow.everyone.if.no.acl.found': 'true' })
    cluster.acl('root', ['Alter'], CLUSTER_RESOURCE.name, { type: 'Cluster' }).acl('payroll', ['All'], 'orders')
    expect(cluster.delete().revoke('payroll').restore('eve')).toBe(DENIED)
  })

  test('needs an administrator if an earlier release deleted the topic, or if it had too many ACLs', () => {
    const earlier = new SecuredCluster().acl('eve', ['All'], 'orders').delete(WITHOUT_RULES)
    const crowded = new SecuredCluster().acl('eve', ['All'], 'orders')
    for (let user = 0; user < 40; user++) crowded.acl(`${user}`.padEnd(1_000, 'x'), ['Read'], 'orders')
    for (const cluster of [earlier, crowded.delete()])
      expect([cluster.restore('eve'), cluster.restore('ANONYMOUS')]).toEqual([DENIED, 'NONE'])
  })
})

describe('copies in a DLQ', () => {
  const COPIES = { [TOPIC_NAME]: 'dlq.ops', [COPY_ENABLE]: 'true' }
  const withOperator = (): SecuredCluster =>
    new SecuredCluster()
      .acl('worker', ['Read'], 'orders')
      .acl('ops', ['All'], 'dlq.', { isPrefix: true })
      .acl('ops', ['AlterConfigs'], 'workers', { type: 'Group' })

  test.each([ApiKey.IncrementalAlterConfigs, ApiKey.AlterConfigs])('need Read on each source topic (API %d)', (api) => {
    const cluster = withOperator().configure('User:ops', COPIES, api)
    expect(cluster.copies()).toBe(false)
    cluster.acl('ops', ['Read'], 'orders')
    expect([cluster.copies(), cluster.copies('dlq.ops', 'payments')]).toEqual([true, false])
    cluster.acl('ops', ['Read'], 'orders', { isDenied: true })
    expect(cluster.copies()).toBe(false)
  })

  test('need no Read if every reader of the DLQ topic may read the source topic', () => {
    const cluster = withOperator().revoke('ops').acl('ops', ['AlterConfigs'], 'workers', { type: 'Group' })
    cluster.acl('ops', ['Create', 'Write'], 'dlq.ops').acl('worker', ['Read'], 'dlq.ops', { host: '10.0.0.7' })
    expect(cluster.configure('User:ops', COPIES).copies()).toBe(true)
    expect(cluster.acl('support', ['Read'], 'dlq.ops').copies()).toBe(false)
  })

  test('need Read if the DLQ topic has no readers yet', () => {
    const cluster = withOperator().revoke('ops').acl('ops', ['AlterConfigs'], 'workers', { type: 'Group' })
    expect(cluster.acl('ops', ['Create', 'Write'], 'dlq.ops').configure('User:ops', COPIES).copies()).toBe(false)
    expect(cluster.acl('ops', ['Read'], 'orders').copies()).toBe(true)
  })

  test('add no reader by default, even if an administrator names the DLQ topic', () => {
    const cluster = withOperator().configure(ADMIN, { [TOPIC_NAME]: 'dlq.ops' })
    expect(cluster.copies()).toBe(false)
    expect(cluster.configure(ADMIN, COPIES).copies()).toBe(true)
    expect(cluster.configure(ADMIN, { [TOPIC_NAME]: 'dlq.ops' }, ApiKey.AlterConfigs).copies()).toBe(false)
    expect(cluster.acl('ops', ['Read'], 'orders').copies()).toBe(true)
  })

  test('belong to the last principal that named a DLQ setting', () => {
    const cluster = withOperator().configure(ADMIN, COPIES)
    expect(cluster.configure('User:ops', { 'share.auto.offset.reset': 'earliest' }).copies()).toBe(true)
    expect(cluster.configure('User:ops', { [TOPIC_NAME]: 'dlq.other' }).copies('dlq.other')).toBe(false)
    expect(cluster.configure(ADMIN, { [COPY_ENABLE]: 'true' }).copies('dlq.other')).toBe(true)
    cluster.configure(ADMIN, { [COPY_ENABLE]: 'false' })
    expect(cluster.configure('User:ops', { [COPY_ENABLE]: 'true' }).copies('dlq.other')).toBe(false)
  })

  test('have no owner if a cluster link or an earlier release changed the settings', () => {
    expect(withOperator().configure(ADMIN, COPIES).configure('Node:1', COPIES).copies()).toBe(false)
    const cluster = withOperator().configure(ADMIN, COPIES)
    const group = { resourceType: ConfigResourceType.GROUP, resourceName: 'workers' }
    cluster.commit([{ kind: 'config', ...group, name: TOPIC_NAME, value: 'dlq.other' }])
    expect(cluster.copies('dlq.other')).toBe(false)
  })

  test('keep their owner in a restored cluster', () => {
    const { settings } = clusterSettingsOf(withOperator().configure(ADMIN, COPIES).image)
    const restored = withOperator()
    restored.commit(restoredSettings(restored.image, { records: [], settings } as never))
    expect(restored.copies()).toBe(true)
  })
})
