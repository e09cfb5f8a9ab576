/** Scripted scenarios of the findings that guard a promotion, and of the checks that run by themselves. */
import { createAcls, listAcls } from '@kavka/client'
import type { Acl } from '@kavka/client'
import { linkFindings } from '@kavka/operations'
import { ApiKey, buildBatch } from '@kavka/protocol'
import type { AlterLinkRequest, LinkFinding } from '@kavka/protocol'
import { LINK_NAME, SECURED, SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const codesOf = (findings: readonly LinkFinding[] = []): string[] => findings.map(({ code }) => code)
const statusCodes = async (target: LinkedCluster): Promise<string[]> => codesOf(linkFindings(await target.linkStatus()))

async function expectBlocked(target: LinkedCluster, code: string, fields: Partial<AlterLinkRequest> = {}) {
  const { findings, obstacles } = await target.link('promote', fields)
  expect(codesOf(findings.filter(({ message }) => obstacles.includes(message)))).toEqual([code])
  await expect(target.produce('orders', 1)).rejects.toThrow(LINK_NAME)
}

test('a group with members in the source blocks a promotion until it stops or is accepted', () =>
  withLinkedOrders(2, async (source, target) => {
    await source.commit('group', 'orders', 1)
    await source.heartbeat('group', 0)
    await expectBlocked(target, 'group-active')
    await expectBlocked(target, 'group-active', { accepted: ['not-verified'] })
    await expect(target.link('promote', { accepted: ['copy-behind'] })).rejects.toThrow('Cannot accept finding')
    expect(await target.link('promote', { accepted: ['group-active'], validateOnly: true })).toMatchObject({
      obstacles: [],
      warnings: [expect.stringContaining('group (orders)')],
    })
    await source.heartbeat('group', -1)
    expect(await target.link('promote')).toMatchObject({ findings: [], partitions: [{ isWritable: true }] })
  }))

test('the check, the status and the promotion name unselected groups and lower broker limits', () =>
  withTwoClusters({ source: { properties: { 'transaction.max.timeout.ms': '3600000' } } }, async (source, target) => {
    await source.fill('orders', 2)
    await source.commit('audit', 'orders', 1)
    const expected = expect.arrayContaining(['group-not-selected', 'broker-limits'])
    expect(codesOf((await target.link('check', { from: source, groupPattern: 'shop' })).findings)).toEqual(expected)
    await target.follow(source, 'orders', { groupPattern: 'shop' })
    await target.sleep(SYNC_MS)
    expect(await statusCodes(target)).toEqual(expected)
    await expectBlocked(target, 'group-not-selected')
    await target.link('set', { groupPattern: 'shop|audit' })
    expect(await target.link('promote')).toMatchObject({
      obstacles: [],
      warnings: [expect.stringContaining('transaction.max.timeout.ms is 900000 here, but 3600000')],
    })
  }))

test('the lock of the source is not copied, but a DENY for one principal is', () =>
  withTwoClusters({ source: SECURED, target: SECURED }, async (source, target) => {
    const orders = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL', host: '*' } as const
    const denial: Acl = { ...orders, principal: 'User:intern', operation: 'WRITE', permission: 'DENY' }
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    await createAcls(source.kafka, [denial, { ...denial, principal: 'User:*', resourceName: '*' }])
    const { findings, obstacles } = await target.link('promote')
    expect([codesOf(findings), obstacles]).toEqual([['write-lock'], []])
    expect(await listAcls(target.kafka)).toEqual([denial])
  }))

test('late writes stay a problem until the link is deleted, and a source that is gone is none', () =>
  withLinkedOrders(1, async (source, target) => {
    await target.link('promote')
    const reconnect = target.disconnect(source)
    await target.sleep(3 * SYNC_MS)
    expect(await statusCodes(target)).toEqual([])
    reconnect()
    await source.produce('orders', 2)
    await target.until(async () => (await statusCodes(target)).includes('late-writes'))
    target.disconnect(source)
    await target.restart('kill')
    await target.sleep(2 * SYNC_MS)
    expect((await target.linkStatus()).sync?.lateWrites).toEqual([
      { topic: 'orders', partition: 0, offset: 1, records: 2 },
    ])
  }))

test('a failover says that transactions can be split', () =>
  withLinkedOrders(1, async (_source, target) => {
    expect(codesOf((await target.link('failover')).findings)).toContain('transactions-split')
  }))

describe('background verification', () => {
  test('the next runner continues at the checkpoint, and a promotion waits for the rest within the throttle', () =>
    withTwoClusters({}, async (source, target) => {
      await source.createTopic('orders', { 'segment.bytes': '10000000' })
      const record = { timestamp: Math.floor(source.client.process.wallMs()), key: null, value: null }
      const records = buildBatch(Array.from({ length: 12_000 }, () => record))
      await source.ask(1, ApiKey.Produce, 12, {
        acks: -1,
        timeoutMs: 5_000,
        topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
      })
      await target.follow(source, 'orders')
      await target.sleep(4 * SYNC_MS)
      const reconnect = target.disconnect(source)
      await target.restart('kill')
      await target.sleep(SYNC_MS)
      expect((await target.linkStatus()).sync?.verification).toMatchObject([{ verifiedOffsets: 12_000 }])
      await target.link('pause')
      reconnect()
      await source.produce('orders', 4, { valueBytes: 600_000 })
      await target.link('resume')
      await target.untilCopied(source, 'orders')
      await target.link('set', { throttle: 50_000 })
      await expectBlocked(target, 'not-verified', { timeoutMs: 5_000 })
      expect(await target.link('promote', { timeoutMs: 90_000 })).toMatchObject({ findings: [], obstacles: [] })
    }))

  test('it finds records that only the copy has compacted, and blocks the promotion', () =>
    withTwoClusters({}, async (source, target) => {
      const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0.01' }
      await source.createTopic('orders', compacted)
      await target.follow(source, 'orders')
      await source.produce('orders', 3)
      await target.untilCopied(source, 'orders')
      await source.sleep(2_000)
      await source.produce('orders', 1)
      await target.untilCopied(source, 'orders')
      await target.link('pause')
      await source.configure('orders', { 'cleanup.policy': 'delete' })
      await target.until(async () => (await target.records('orders')).length < 4)
      await target.link('resume')
      await target.until(async () => (await statusCodes(target)).includes('copy-differs'))
      await expectBlocked(target, 'copy-differs')
    }))
})
