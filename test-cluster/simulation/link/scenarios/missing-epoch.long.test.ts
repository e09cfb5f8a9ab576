/** A source whose leader epochs the link cannot check. */
import { BrokerConnection } from '@kavka/client'
import { batchBaseOffset, batchesIn, batchLeaderEpoch, ErrorCode, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import type { FetchResponse, NodeId, OffsetForLeaderEpochResponse } from '@kavka/protocol'
import { TIERED } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

afterEach(() => jest.restoreAllMocks())

function changeResponses<Response>(api: string, change: (response: Response) => void): void {
  const { request } = BrokerConnection.prototype
  jest.spyOn(BrokerConnection.prototype, 'request').mockImplementation(async function (
    this: BrokerConnection,
    ...args
  ) {
    const response = await request.apply(this, args)
    if (args[0] === api) change(response as Response)
    return response
  })
}

function changeEpochs(epochOf: (epoch: number, baseOffset: number) => number): void {
  changeResponses('Fetch', ({ responses }: FetchResponse) => {
    for (const records of responses.flatMap(({ partitions }) => partitions).flatMap((one) => one.records ?? []))
      for (const { at } of batchesIn(records)) {
        const baseOffset = batchBaseOffset(records, at)
        setBaseOffsetAndLeaderEpoch(records, at, baseOffset, epochOf(batchLeaderEpoch(records, at), baseOffset))
      }
  })
}

function eraseEpochs(): void {
  changeEpochs(() => -1)
}

function denyEpochs(): void {
  changeResponses('OffsetForLeaderEpoch', ({ topics }: OffsetForLeaderEpochResponse) => {
    for (const partition of topics.flatMap(({ partitions }) => partitions))
      Object.assign(partition, { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED })
  })
}

async function copyWithPause(source: LinkedCluster, target: LinkedCluster): Promise<void> {
  await source.fill('orders', 3)
  await target.follow(source, 'orders')
  await target.link('pause')
  await target.sleep(SYNC_MS)
  await source.produce('orders', 1)
  await target.link('resume')
  await target.untilCopied(source, 'orders')
}

test.each([
  ['has records without leader epochs', eraseEpochs],
  ['has a batch with a corrupt leader epoch', () => changeEpochs((epoch, offset) => (offset === 1 ? 256 : epoch))],
  ['denies OffsetForLeaderEpoch', denyEpochs],
])('the copy continues and is verified if the source %s', (_, hideEpochs) =>
  withTwoClusters({}, async (source, target) => {
    hideEpochs()
    await copyWithPause(source, target)
    expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'equal', records: 4 }])
  }),
)

test('a verification stops a copy that has missed an unclean election in a source without leader epochs', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    const timestamp = Math.floor(source.client.process.wallMs())
    eraseEpochs()
    await source.fill('orders', 1, {}, [2, 3])
    await source.hosts.stop(3 as NodeId, 'clean')
    for (const key of ['old', 'last']) await source.produce('orders', 1, { key, timestamp })
    await target.follow(source, 'orders')
    await target.link('pause')
    await source.electUnclean('orders', 3)
    for (const key of ['new', 'last']) await source.produce('orders', 1, { key, timestamp })
    await target.link('resume')
    await target.link('verify')
    expect((await target.untilStopped('orders')).choices[0]).toBe('recopy')
  }))

test.each([1, 2, 256, -(2 ** 31)])('an epoch that corruption has changed by %i hides no unclean election', (change) =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    const timestamp = Math.floor(source.client.process.wallMs())
    await source.fill('orders', 1, {}, [2, 3])
    await source.hosts.stop(3 as NodeId, 'clean')
    for (const key of ['old', 'last']) await source.produce('orders', 1, { key, timestamp })
    changeEpochs((epoch, baseOffset) => (baseOffset === 2 ? epoch + change : epoch))
    await target.follow(source, 'orders')
    await target.link('pause')
    jest.restoreAllMocks()
    await source.electUnclean('orders', 3)
    for (const key of ['new', 'last']) await source.produce('orders', 1, { key, timestamp })
    await target.link('resume')
    expect((await target.untilStopped('orders')).message).toContain('copied at offsets 1 to 2')
  }),
)

/** The link is paused. The source has replaced offset 1, has an equal record at offset 2, and has uploaded both. */
function withUploadedElection(
  scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>,
): Promise<void> {
  return withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    const timestamp = Math.floor(source.client.process.wallMs())
    await source.fill('orders', 1, {}, [2, 3])
    await source.hosts.stop(3 as NodeId, 'clean')
    for (const key of ['old', 'last']) await source.produce('orders', 1, { key, timestamp })
    await target.follow(source, 'orders')
    await target.link('pause')
    await source.electUnclean('orders', 3)
    for (const key of ['new', 'last']) await source.produce('orders', 1, { key, timestamp })
    await source.heal()
    await source.configure('orders', TIERED)
    await source.untilRemote('orders')
    await scenario(source, target)
  })
}

describe('an unclean election that only tiered storage still shows', () => {
  test('stops the copy', () =>
    withUploadedElection(async (_source, target) => {
      await target.link('resume')
      expect((await target.untilStopped('orders')).message).toContain('offset 2 has another leader epoch')
    }))

  test('prevents a reversal', () =>
    withUploadedElection(async (original, standby) => {
      await standby.link('failover')
      expect(JSON.stringify(await original.link('reverse', { from: standby }))).toContain('diverges below offset 3')
    }))
})
