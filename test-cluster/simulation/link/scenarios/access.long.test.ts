/** Scripted scenarios of ACLs that the source revokes while the link cannot follow it. */
import { BrokerConnection, createAcls, deleteAcls, deleteTopics, listAcls } from '@kavka/client'
import type { Acl } from '@kavka/client'
import type { DescribeAclsResponse } from '@kavka/protocol'
import { SECURED, SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const ORDERS = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
const ALLOWANCE: Acl = { ...ORDERS, principal: 'User:ann', host: '*', operation: 'READ', permission: 'ALLOW' }
const DENIAL: Acl = { ...ALLOWANCE, permission: 'DENY' }

function withCopiedAcl(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ source: SECURED, target: SECURED }, async (source, target) => {
    await source.fill('orders', 2)
    await createAcls(source.kafka, [ALLOWANCE])
    await target.follow(source, 'orders')
    await scenario(source, target)
  })
}

/** Runs the command, but ends the contact with the source at the moment when records could begin to arrive. */
async function untilCopying(target: LinkedCluster, source: LinkedCluster, command: Promise<unknown>): Promise<void> {
  const isCopying = (): boolean => {
    const { topics, byId } = target.hosts.image.links
    return topics.size > 0 && [...byId.values()].some(({ state }) => state === 'active')
  }
  while (!isCopying()) await target.sleep(1)
  target.disconnect(source)
  await command
}

test('a reversal revokes an ACL before it copies records', () =>
  withCopiedAcl(async (original, standby) => {
    await standby.link('failover')
    await deleteAcls(standby.kafka, [ALLOWANCE])
    await untilCopying(original, standby, original.link('reverse', { from: standby }))
    expect(await listAcls(original.kafka)).toEqual([])
  }))

test('a resumed link revokes an ACL before it copies records', () =>
  withCopiedAcl(async (source, target) => {
    await target.link('pause')
    await deleteAcls(source.kafka, [ALLOWANCE])
    await untilCopying(target, source, target.link('resume'))
    expect(await listAcls(target.kafka)).toEqual([])
  }))

test('a reversal deletes an ACL that the original cluster has created during the command', () =>
  withCopiedAcl(async (original, standby) => {
    await standby.link('failover')
    const reversal = original.link('reverse', { from: standby, quietMs: 4_000 })
    await original.sleep(2_000)
    await createAcls(original.kafka, [{ ...ALLOWANCE, principal: 'User:bob' }])
    expect((await reversal).warnings).toEqual([expect.stringContaining('User:bob')])
    expect(await listAcls(original.kafka)).toMatchObject([ALLOWANCE])
  }))

test('a check names the ACLs whose host never matches in Kafka', () =>
  withTwoClusters({ source: SECURED, target: SECURED }, async (source, target) => {
    const ignored = ['10.0.0.0/8', '::1', '2001:0db8:0:0:0:0:0:1']
    const hosts = [...ignored, '*', '10.0.0.1', '2001:db8:0:0:0:0:0:2']
    await createAcls(
      source.kafka,
      hosts.map((host) => ({ ...ALLOWANCE, host })),
    )
    const findings = JSON.stringify((await target.link('check', { from: source })).findings)
    expect(hosts.filter((host) => findings.includes(`from ${host} `))).toEqual(ignored)
  }))

test('an ACL that is revoked during a reversal is deleted', () =>
  withCopiedAcl(async (original, standby) => {
    await standby.link('failover')
    const reversal = original.link('reverse', { from: standby, quietMs: 4_000 })
    await standby.sleep(2_000)
    await deleteAcls(standby.kafka, [ALLOWANCE])
    expect((await reversal).warnings).toEqual([])
    expect(await listAcls(original.kafka)).toEqual([])
  }))

test('a failover reports that revocations were not copied', () =>
  withCopiedAcl(async (source, target) => {
    await deleteTopics(source.kafka, ['orders'])
    await deleteAcls(source.kafka, [ALLOWANCE])
    await target.sleep(SYNC_MS)
    await target.restart('kill')
    target.disconnect(source)
    await target.sleep(6 * SYNC_MS)
    expect((await target.link('failover')).warnings.join()).toContain('copy of the ACLs was incomplete')
    expect(await listAcls(target.kafka)).toEqual([ALLOWANCE])
  }))

test('a link that is created again follows the ACLs that the first one has copied', () =>
  withCopiedAcl(async (source, target) => {
    await target.link('failover')
    await target.link('delete')
    await deleteTopics(target.kafka, ['orders'])
    await target.follow(source, 'orders')
    await deleteAcls(source.kafka, [ALLOWANCE])
    await target.sleep(SYNC_MS)
    expect(await listAcls(target.kafka)).toEqual([])
  }))

test('a check and a cutover name an ACL that was revoked between two links', () =>
  withCopiedAcl(async (source, target) => {
    await target.link('failover')
    await target.link('delete')
    await deleteTopics(target.kafka, ['orders'])
    await deleteAcls(source.kafka, [ALLOWANCE])
    expect(JSON.stringify((await target.link('check', { from: source })).findings)).toContain('an earlier link')
    await target.follow(source, 'orders')
    for (const action of ['promote', 'failover'] as const)
      expect((await target.link(action, { validateOnly: true })).warnings.join()).toContain('User:ann READ orders')
  }))

test('another link does not restore an ACL of a promoted topic, even while that is in the trash', () =>
  withCopiedAcl(async (source, target) => {
    await target.link('create', { from: source, name: 'second', topicPattern: 'logs' })
    await target.link('promote')
    await deleteAcls(target.kafka, [ALLOWANCE])
    await target.sleep(SYNC_MS)
    await deleteTopics(target.kafka, ['orders'])
    await target.sleep(SYNC_MS)
    expect(await listAcls(target.kafka)).toEqual([])
  }))

test('a topic that a reversal has excluded loses a revoked ACL when the link copies it', () =>
  withCopiedAcl(async (original, standby) => {
    await original.fill('logs', 1)
    await standby.link('promote')
    await deleteAcls(standby.kafka, [ALLOWANCE])
    await original.link('reverse', { from: standby, excludePattern: 'orders' })
    await deleteTopics(original.kafka, ['orders'])
    await original.sleep(SYNC_MS)
    expect(await listAcls(original.kafka)).toEqual([ALLOWANCE])
    await original.link('set', { excludePattern: '' })
    await original.untilCopied(standby, 'orders')
    expect(await listAcls(original.kafka)).toEqual([])
  }))

test('a recreated topic neither opens its old copy nor delays other revocations', () =>
  withCopiedAcl(async (source, target) => {
    await source.fill('logs', 1)
    await target.untilCopied(source, 'logs')
    await target.link('create', { from: source, name: 'second', topicPattern: 'jobs' })
    await deleteTopics(source.kafka, ['logs'])
    await source.fill('logs', 1)
    await createAcls(source.kafka, [{ ...ALLOWANCE, resourceName: 'logs' }])
    await deleteAcls(source.kafka, [ALLOWANCE])
    await target.sleep(SYNC_MS)
    expect(await listAcls(target.kafka)).toEqual([])
  }))

test('a second reversed link does not keep a revoked ACL, even while it is paused', () =>
  withCopiedAcl(async (original, standby) => {
    await original.fill('logs', 1)
    await createAcls(original.kafka, [{ ...ALLOWANCE, resourceName: '*' }])
    await standby.link('promote')
    for (const name of ['logs', 'orders']) await original.link('reverse', { from: standby, name, topicPattern: name })
    await original.link('pause', { name: 'logs' })
    await deleteAcls(standby.kafka, [{}])
    await original.sleep(SYNC_MS)
    expect(await listAcls(original.kafka)).toEqual([])
  }))

test('the copy of a topic that the link no longer sees gets a new DENY, and keeps it', () =>
  withCopiedAcl(async (source, target) => {
    const denial: Acl = { ...ALLOWANCE, principal: 'User:*', permission: 'DENY' }
    await source.fill('logs', 1)
    await target.untilCopied(source, 'logs')
    await deleteTopics(source.kafka, ['orders'])
    await createAcls(source.kafka, [denial])
    await target.sleep(SYNC_MS)
    await deleteAcls(source.kafka, [{}])
    await target.sleep(SYNC_MS)
    expect(await listAcls(target.kafka)).toEqual([denial])
  }))

test('a link without topics deletes no ACL while the source lacks the topics of another link', () =>
  withCopiedAcl(async (source, target) => {
    await target.link('create', { from: source, name: 'second', topicPattern: 'jobs' })
    await createAcls(source.kafka, [{ ...ALLOWANCE, resourceType: 'GROUP' }])
    await target.sleep(SYNC_MS)
    await deleteTopics(source.kafka, ['orders'])
    await deleteAcls(source.kafka, [{}])
    await source.fill('new', 1)
    await target.sleep(2 * SYNC_MS)
    await target.link('failover')
    await target.sleep(SYNC_MS)
    expect(await listAcls(target.kafka)).toHaveLength(2)
  }))

describe('with a principal that is no super user in the source', () => {
  const OPEN = { properties: { ...SECURED.properties, 'allow.everyone.if.no.acl.found': 'true', 'super.users': '' } }

  test('the first ALLOW of a topic locks its copy, although it hides the topic from the link', () =>
    withTwoClusters({ source: OPEN, target: OPEN }, async (source, target) => {
      await source.fill('orders', 1)
      await target.follow(source, 'orders')
      await createAcls(source.kafka, [ALLOWANCE])
      await target.sleep(SYNC_MS)
      expect(await listAcls(target.kafka)).toEqual([ALLOWANCE])
    }))

  test("a link keeps the DENY of another link's topic that it cannot describe", () =>
    withTwoClusters({ source: OPEN, target: SECURED }, async (source, target) => {
      await source.fill('orders', 1)
      await target.follow(source, 'orders', { topicPattern: 'orders' })
      await target.link('pause')
      await createAcls(source.kafka, [DENIAL, ALLOWANCE, { ...DENIAL, resourceType: 'GROUP' }])
      await target.link('create', { from: source, name: 'second', topicPattern: 'jobs' })
      expect(await listAcls(target.kafka)).toHaveLength(2)
      await deleteAcls(source.kafka, [{ permission: 'DENY' }])
      await target.sleep(SYNC_MS)
      expect(await listAcls(target.kafka)).toEqual([DENIAL])
    }))
})

test('a copy in the trash keeps its DENY until the link copies that name again', () =>
  withCopiedAcl(async (source, target) => {
    await createAcls(source.kafka, [DENIAL])
    await deleteTopics(source.kafka, ['orders'])
    await target.untilStopped('orders')
    await deleteAcls(source.kafka, [{}])
    await target.link('resolve', { choice: 'recopy' })
    await target.sleep(SYNC_MS)
    expect(await listAcls(target.kafka)).toEqual([DENIAL])
    await source.fill('orders', 1)
    await target.untilCopied(source, 'orders')
    expect(await listAcls(target.kafka)).toEqual([])
  }))

describe('a placeholder keeps a topic closed if the link has not created its only ACL', () => {
  const OPEN = { properties: { ...SECURED.properties, 'allow.everyone.if.no.acl.found': 'true' } }
  const ANN: Acl = { ...ALLOWANCE, patternType: 'PREFIXED' }
  const BOB: Acl = { ...ANN, principal: 'User:bob' }
  const PLACEHOLDER = { ...ANN, principal: 'User:kavka-link-placeholder', host: '0.0.0.0', operation: 'DESCRIBE' }

  afterEach(() => jest.restoreAllMocks())

  /** Kafka accepts any text as a host. */
  function reportInvalidHosts(): void {
    const { request } = BrokerConnection.prototype
    jest.spyOn(BrokerConnection.prototype, 'request').mockImplementation(async function (
      this: BrokerConnection,
      ...args
    ) {
      const response = await request.apply(this, args)
      if (args[0] !== 'DescribeAcls') return response
      return JSON.parse(JSON.stringify(response).replaceAll('10.0.0.0/8', '10.0.0.0/x')) as DescribeAclsResponse
    })
  }

  test.each<[string, Acl]>([
    ['because the source locks a promoted topic', { ...DENIAL, principal: 'User:*' }],
    ['because a DENY is rejected', { ...ANN, permission: 'DENY', host: '10.0.0.0/8' }],
  ])('%s', (_, denial) =>
    withTwoClusters({ source: OPEN, target: OPEN }, async (source, target) => {
      for (const topic of ['orders', 'orders-eu']) await source.fill(topic, 1)
      await createAcls(source.kafka, [ANN])
      await target.follow(source, 'orders')
      await target.link('promote', { topics: ['orders'] })
      reportInvalidHosts()
      await createAcls(source.kafka, [denial, BOB])
      await deleteAcls(source.kafka, [ANN])
      await target.sleep(SYNC_MS)
      expect(await listAcls(target.kafka)).toEqual([PLACEHOLDER])
      await deleteAcls(source.kafka, [denial])
      await target.sleep(SYNC_MS)
      expect(await listAcls(target.kafka)).toEqual([BOB])
    }),
  )
})
