/** Commands that the operator repeats, or that the client repeats because the runner has failed. */
import { alterShareGroupOffsets, deleteTopics, describeShareGroupOffsets } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const REPLICATED = { 'offsets.topic.replication.factor': '3', 'share.coordinator.state.topic.replication.factor': '3' }
const THREE = { nodeCount: 3, voterCount: 3, properties: REPLICATED }
const copyOf = ({ hosts }: LinkedCluster) => [...hosts.image.links.topics.values()][0]

/** Kills the runner as soon as the command has had this effect. */
async function withCrash<Result>(site: LinkedCluster, command: Promise<Result>, hasEffect: () => boolean) {
  while (!hasEffect()) await site.sleep(0.5)
  await site.hosts.stop(nodeId(1), 'kill')
  return command
}

/** Group `moved` has stopped in the source, and has then read further in the target. */
function withMovedGroup(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ target: THREE }, async (source, target) => {
    await source.fill('orders', 2)
    await target.follow(source, 'orders', { replicationFactor: 3 })
    await source.commit('moved', 'orders', 1)
    await target.sleep(SYNC_MS)
    await target.commit('moved', 'orders', 2)
    await target.sleep(SYNC_MS)
    await scenario(source, target)
  })
}

test('a promotion keeps its warnings if the runner crashes', () =>
  withMovedGroup(async (_, target) => {
    const { warnings } = await withCrash(target, target.link('promote'), () => copyOf(target)?.state === 'promoted')
    expect(warnings).toEqual([expect.stringMatching(/^From an earlier attempt: .* own offsets here: moved/)])
    expect((await target.link('promote')).warnings).toEqual(warnings)
  }))

test('a failover moves groups back and names them if the runner crashes', () =>
  withMovedGroup(async (_, target) => {
    await target.link('pause')
    await target.commit('ahead', 'orders', 4)
    await alterShareGroupOffsets(target.kafka, 'workers', [{ topic: 'orders', partition: 0, offset: 4 }])
    const { warnings } = await withCrash(target, target.link('failover'), () => copyOf(target)?.state !== 'linked')
    expect(warnings.join('\n')).toMatch(/^From an earlier attempt: .* moves them back .*: ahead, workers$/m)
    await target.heal()
    expect(await target.committed('ahead', 'orders')).toBe(2)
    expect(await describeShareGroupOffsets(target.kafka, 'workers')).toMatchObject([{ startOffset: 2 }])
  }))

test('a reversal reports its missing check of the groups if the runner crashes', () =>
  withTwoClusters({ source: THREE }, async (original, standby) => {
    await original.fill('orders', 2, {}, [2, 3])
    await standby.follow(original, 'orders')
    await standby.link('failover')
    await original.produce('orders', 1)
    const reversal = original.link('reverse', { from: standby })
    const { warnings } = await withCrash(original, reversal, () => copyOf(original) !== undefined)
    expect(warnings).toEqual([expect.stringMatching(/was interrupted .* offset 2 of orders-0$/)])
  }))

test('a rewind reports its missing check of the groups if the runner crashes', () =>
  withTwoClusters({ source: { nodeCount: 3 }, target: THREE }, async (source, target) => {
    await source.fill('orders', 1, {}, [2, 3])
    await source.hosts.stop(nodeId(3), 'clean')
    await source.produce('orders', 1)
    await target.follow(source, 'orders', { replicationFactor: 3 })
    await source.electUnclean('orders', 3)
    await target.untilStopped('orders')
    const isResolved = (): boolean => copyOf(target)!.partitions.get(0)!.state === 'copying'
    const { warnings } = await withCrash(target, target.link('resolve', { choice: 'rewind' }), isResolved)
    expect(warnings).toEqual([expect.stringMatching(/was interrupted .* offset 1 of orders-0/)])
    await expect(target.link('resolve', { choice: 'rewind' })).rejects.toThrow(warnings[0])
    await expect(target.link('resolve', { choice: 'skip' })).rejects.not.toThrow('earlier attempt')
  }))

test('a repeated failover reports a long warning completely, and only for its topics', () =>
  withLinkedOrders(1, async (source, target) => {
    const groups = ['a', 'b', 'c'].map((letter) => letter.repeat(12_000))
    for (const group of groups) await target.commit(group, 'orders', 3)
    await source.fill('jobs', 1)
    await target.untilCopied(source, 'jobs')
    const failOver = async (topics: string[]) => (await target.link('failover', { topics })).warnings
    const warnings = await failOver(['orders'])
    expect(warnings[0]).toContain(groups.join(', '))
    await target.restart('kill')
    expect(await failOver(['orders'])).toEqual(warnings.map((text) => `From an earlier attempt: ${text}`))
    expect((await failOver([])).join()).not.toContain('earlier attempt')
  }))

test('a failover names the groups that it cannot check in an offline partition', () =>
  withTwoClusters({ target: THREE }, async (source, target) => {
    await source.fill('orders', 2)
    await target.follow(source, 'orders', { replicationFactor: 1 })
    await target.commit('ahead', 'orders', 4)
    await target.hosts.stop(target.leaderOf('orders'), 'clean')
    const { warnings } = await target.link('failover', { timeoutMs: 1_000 })
    expect(warnings.join('\n')).toMatch(/leader did not respond.*: ahead$/m)
  }))

test('a failover under min ISR moves groups to an offset that a clean election keeps', () =>
  withTwoClusters({ target: { ...THREE, nodeCount: 5, voterCount: 5 } }, async (source, target) => {
    await source.fill('orders', 2)
    await target.follow(source, 'orders', { replicationFactor: 2 })
    await target.configure('orders', { 'min.insync.replicas': '2' })
    await target.commit('ahead', 'orders', 4)
    const { leader, replicas } = target.hosts.image.topics.byName.get('orders')!.partitions[0]!
    await target.hosts.stop(
      replicas.find((id) => id !== leader)!,
      'clean',
    )
    await source.produce('orders', 3)
    await target.sleep(2_000)
    const { warnings, partitions } = await target.link('failover', { timeoutMs: 1_000 })
    expect(partitions).toMatchObject([{ isWritable: false }])
    expect(warnings.join('\n')).toMatch(/moves them back .*: ahead$/m)
    await target.heal()
    expect(await target.committed('ahead', 'orders')).toBe(2)
  }))

test('a failover omits the warnings of a drill with another topic', () =>
  withLinkedOrders(1, async (source, target) => {
    await source.fill('jobs', 1)
    await target.untilCopied(source, 'jobs')
    await target.commit('ahead', 'orders', 3)
    await target.link('failover', { topics: ['orders'] })
    const drill = { name: 'drill', topicPattern: 'orders', copiesAcls: 0, copiesQuotas: 0 }
    await source.link('reverse', { ...drill, from: target })
    await source.link('failover', { name: 'drill' })
    await target.link('reverse', { ...drill, from: source })
    expect((await target.link('failover', { topics: ['jobs'] })).warnings.join()).not.toContain('earlier attempt')
  }))

test('a recopy of a deleted topic succeeds if the runner crashes', () =>
  withMovedGroup(async (source, target) => {
    await deleteTopics(source.kafka, ['orders'])
    await target.untilStopped('orders')
    const command = target.link('resolve', { choice: 'recopy', topics: ['orders'] })
    const { partitions } = await withCrash(target, command, () => copyOf(target)?.state !== 'linked')
    expect(partitions).toEqual([])
  }))

test.each(['promote', 'failover'] as const)('%s continues if the active controller crashes', (action) =>
  withMovedGroup(async (_, target) => {
    // Node 1 is the runner, and must survive.
    while (target.cluster.activeController!.id === 1) {
      await target.hosts.stop(nodeId(1), 'clean')
      await target.heal()
    }
    const controller = target.cluster.activeController!
    controller.process.pause()
    const command = target.link(action)
    await target.sleep(50)
    await target.hosts.stop(controller.id, 'kill')
    expect((await command).partitions).toMatchObject([{ isWritable: true }])
  }),
)

test('a reversal changes nothing if the cluster cannot have another link', () =>
  withLinkedOrders(1, async (original, standby) => {
    await standby.link('failover')
    await original.produce('orders', 1)
    await original.commit('group', 'orders', 2)
    for (let index = 0; index < 32; index++)
      await original.link('create', { name: `idle${index}`, from: standby, topicPattern: 'none', groupPattern: '' })
    for (const validateOnly of [true, false])
      await expect(original.link('reverse', { from: standby, validateOnly })).rejects.toThrow(/^A cluster .* 32 links/)
    expect(await original.committed('group', 'orders')).toBe(2)
  }))
