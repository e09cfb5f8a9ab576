/** A source lists the groups of its other coordinators without an error. */
import { alterReassignments, BrokerConnection, createAcls } from '@kavka/client'
import { ErrorCode, GROUP_METADATA_TOPIC, nodeId } from '@kavka/protocol'
import { SYNC_MS, UNPRIVILEGED, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const COORDINATOR = nodeId(3)

function withGroup(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ source: { ...UNPRIVILEGED, nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 2, {}, [1])
    await source.commit('shop', 'orders', 2)
    await alterReassignments(source.kafka, [{ topic: GROUP_METADATA_TOPIC, partition: 0, replicas: [COORDINATOR] }])
    await source.until(() => source.leaderOf(GROUP_METADATA_TOPIC) === COORDINATOR)
    await scenario(source, target)
  })
}

async function hideOffsetsTopic({ kafka }: LinkedCluster): Promise<void> {
  const topic = { resourceType: 'TOPIC', resourceName: GROUP_METADATA_TOPIC, patternType: 'LITERAL' } as const
  await createAcls(kafka, [{ ...topic, principal: 'User:*', host: '*', operation: 'ALL', permission: 'DENY' }])
}

test('a check reports an offline coordinator, and a promotion refuses', () =>
  withGroup(async (source, target) => {
    await source.hosts.stop(COORDINATOR, 'clean')
    const offline = 'has an offline partition of __consumer_offsets'
    expect(JSON.stringify(await target.link('check', { from: source }))).toContain(offline)
    await target.follow(source, 'orders')
    expect((await target.link('promote')).obstacles).toEqual([expect.stringContaining(offline)])
  }))

test('a check reports a coordinator that has failed to load its groups, and a promotion refuses', () =>
  withGroup(async (source, target) => {
    const { request } = BrokerConnection.prototype
    const failure = jest.spyOn(BrokerConnection.prototype, 'request').mockImplementation(async function (
      this: BrokerConnection,
      ...args
    ) {
      const response = await request.apply(this, args)
      if (args[0] === 'ListGroups') return { ...response, groups: [] }
      return args[0] === 'DescribeGroups' ? { ...response, errorCode: ErrorCode.NOT_COORDINATOR } : response
    })
    const unloaded = 'coordinator of __consumer_offsets-0 does not serve its groups'
    expect(JSON.stringify(await target.link('check', { from: source }))).toContain(unloaded)
    await target.follow(source, 'orders')
    expect((await target.link('promote')).obstacles).toEqual([expect.stringContaining(unloaded)])
    failure.mockRestore()
    expect((await target.link('promote')).obstacles).toEqual([])
    expect(await target.committed('shop', 'orders')).toBe(2)
  }))

test('a check and a promotion warn if the link cannot see the coordinators', () =>
  withGroup(async (source, target) => {
    await hideOffsetsTopic(source)
    const { permissions, findings } = await target.link('check', { from: source })
    expect(permissions.filter(({ isGranted }) => isGranted === false)).toMatchObject([
      { resource: GROUP_METADATA_TOPIC },
    ])
    expect(JSON.stringify(findings)).toContain('The link can miss groups')
    await target.follow(source, 'orders', { copiesAcls: 0 })
    expect((await target.link('promote')).warnings).toEqual([expect.stringContaining('The link can miss groups')])
  }))

test('a promotion refuses until it can read a copied group that no broker lists', () =>
  withGroup(async (source, target) => {
    await hideOffsetsTopic(source)
    await target.follow(source, 'orders', { copiesAcls: 0 })
    await target.sleep(SYNC_MS)
    await target.link('pause')
    await source.commit('shop', 'orders', 1)
    await source.hosts.stop(COORDINATOR, 'clean')
    await target.link('resume')
    expect((await target.link('promote')).obstacles).toEqual([
      expect.stringContaining('Group shop: Failed to read the offsets'),
    ])
    await source.heal()
    expect((await target.link('promote')).obstacles).toEqual([])
    expect(await target.committed('shop', 'orders')).toBe(1)
  }))
