/** Scripted scenarios of links that would copy ACLs, quotas or group settings back to their origin. */
import { alterConfigs, alterShareGroupOffsets, deleteGroup, deleteTopics, describeConfigs } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { joinNetworks } from '../cluster-pair.ts'
import { SYNC_MS, withTwoClusters, withTwoSources } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const NO_ACCESS = { copiesAcls: 0, copiesQuotas: 0 }
const LOOP = 'still copies the ACLs or quotas of this cluster through cluster'
const group = { type: ConfigResourceType.GROUP, name: 'workers' }
const key = 'share.auto.offset.reset'

async function valueIn({ kafka }: LinkedCluster): Promise<string | null | undefined> {
  return (await describeConfigs(kafka, group)).find(({ name }) => name === key)?.value
}

async function problemsOf(cluster: LinkedCluster): Promise<string[]> {
  return (await cluster.linkStatus()).sync!.problems.map(({ subject }) => subject)
}

test('the link that closes a ring cannot copy ACLs and quotas', () =>
  withTwoSources(async (first, second, third) => {
    joinNetworks(first.cluster, second.cluster)
    await second.link('create', { from: first })
    await third.link('create', { from: second })
    expect((await first.link('check', { from: third })).findings).toContainEqual(
      expect.objectContaining({ level: 'error', subject: 'acls', message: expect.stringContaining(LOOP) }),
    )
    await expect(first.link('create', { from: third })).rejects.toThrow(LOOP)
    await first.link('create', { from: third, ...NO_ACCESS })
    await first.sleep(2 * SYNC_MS)
    for (const cluster of [first, second, third]) expect(await problemsOf(cluster)).toEqual([])
  }))

test('a ring that passes the checks is reported until one link leaves it', () =>
  withTwoSources(async (first, second, third) => {
    joinNetworks(first.cluster, second.cluster)
    await third.link('create', { from: second })
    await second.link('create', { from: first })
    await first.link('create', { from: third })
    await first.sleep(SYNC_MS)
    for (const cluster of [first, second, third]) expect(await problemsOf(cluster)).toEqual(['acls', 'quotas'])
    await first.link('set', NO_ACCESS)
    await first.sleep(2 * SYNC_MS)
    for (const cluster of [first, second, third]) expect(await problemsOf(cluster)).toEqual([])
  }))

test('an opposite link does not bring back the former setting of a share group', () =>
  withTwoClusters({}, async (east, west) => {
    await east.fill('orders', 1)
    await west.fill('refunds', 1)
    await alterConfigs(east.kafka, group, [[key, 'latest']])
    await west.follow(east, 'orders', { topicPattern: 'orders', ...NO_ACCESS })
    await east.follow(west, 'refunds', { topicPattern: 'refunds', ...NO_ACCESS })
    await east.sleep(SYNC_MS)
    await east.link('pause')
    await alterConfigs(east.kafka, group, [[key, 'earliest']])
    await west.until(async () => (await valueIn(west)) === 'earliest')
    await west.link('pause')
    await alterConfigs(east.kafka, group, [[key, 'latest']])
    for (const cluster of [east, west]) {
      await cluster.link('resume')
      await cluster.sleep(SYNC_MS)
      expect(await valueIn(cluster)).toBe('latest')
    }
  }))

test('a deleted setting does not return from a copy that keeps the offsets of a deleted topic', () =>
  withTwoClusters({}, async (east, west) => {
    await east.fill('orders', 1)
    await west.fill('refunds', 1)
    await alterConfigs(east.kafka, group, [[key, 'latest']])
    await alterShareGroupOffsets(east.kafka, group.name, [{ topic: 'orders', partition: 0, offset: 1 }])
    await west.follow(east, 'orders', { topicPattern: 'orders', ...NO_ACCESS })
    await east.follow(west, 'refunds', { topicPattern: 'refunds', ...NO_ACCESS })
    await east.sleep(SYNC_MS)
    await deleteTopics(east.kafka, ['orders'])
    await deleteGroup(east.kafka, group.name)
    await alterConfigs(east.kafka, group, [[key, null]])
    await east.sleep(2 * SYNC_MS)
    expect([await valueIn(east), await valueIn(west)]).toEqual(['earliest', 'latest'])
  }))

describe('after the reversal of one of two topics', () => {
  async function reverseOrders(east: LinkedCluster, west: LinkedCluster): Promise<void> {
    await east.fill('refunds', 1)
    await alterConfigs(east.kafka, group, [[key, 'latest']])
    await west.follow(east, 'orders')
    await west.link('promote', { topics: ['orders'] })
    await east.link('reverse', { from: west, topicPattern: 'orders', ...NO_ACCESS })
    await east.sleep(SYNC_MS)
  }

  async function copiedValue(from: LinkedCluster, to: LinkedCluster, value: string) {
    await alterConfigs(from.kafka, group, [[key, value]])
    await from.sleep(SYNC_MS)
    return valueIn(to)
  }

  test('the settings of its share group follow the reversed link', () =>
    withTwoClusters({}, async (east, west) => {
      await east.fill('orders', 1)
      await alterShareGroupOffsets(east.kafka, group.name, [{ topic: 'orders', partition: 0, offset: 1 }])
      await reverseOrders(east, west)
      expect(await copiedValue(west, east, 'earliest')).toBe('earliest')
    }))

  test('the settings of another share group follow the first link while it selects the group', () =>
    withTwoClusters({}, async (east, west) => {
      await east.fill('orders', 1)
      await reverseOrders(east, west)
      expect(await copiedValue(east, west, 'earliest')).toBe('earliest')
      await west.link('set', { groupPattern: 'other' })
      await west.sleep(SYNC_MS)
      expect(await copiedValue(west, east, 'latest')).toBe('latest')
    }))
})
