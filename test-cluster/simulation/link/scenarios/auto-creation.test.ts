/** Scripted scenarios of clients of the copy that ask for a topic before the source has it. */
import { BrokerConnection, createTopics } from '@kavka/client'
import { SYNC_MS, withLinkedOrders } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

async function askFor(cluster: LinkedCluster, name: string): Promise<void> {
  await cluster.succeed('Metadata', 12, { topics: [{ name }], allowAutoTopicCreation: true })
  await cluster.sleep(1_000)
}

async function problemsOf(cluster: LinkedCluster): Promise<string[]> {
  return (await cluster.linkStatus()).sync!.problems.map(({ name, message }) => `${name}: ${message}`)
}

test("the source's topic replaces an auto-created one without records, and no other", () =>
  withLinkedOrders(1, async (source, target) => {
    for (const name of ['awaited', 'written']) await askFor(target, name)
    await createTopics(target.kafka, [{ name: 'prepared' }])
    await target.produce('written', 1)
    for (const name of ['awaited', 'written', 'prepared']) await source.fill(name, 3)
    for (let asked = 0; asked < 10; asked++) await askFor(target, 'awaited')
    await target.untilEqual(source, 'awaited')
    expect(await target.records('written')).toHaveLength(1)
    expect(await problemsOf(target)).toEqual([
      expect.stringContaining('prepared: This cluster has another topic'),
      expect.stringContaining('written: This cluster has another topic'),
    ])
  }))

test('a first record that arrives during the replacement stays in the trash, and the status names it', () =>
  withLinkedOrders(1, async (source, target) => {
    await askFor(target, 'awaited')
    const { request } = BrokerConnection.prototype
    let isWritten = false
    jest.spyOn(BrokerConnection.prototype, 'request').mockImplementation(async function (
      this: BrokerConnection,
      ...call
    ) {
      const response = await request.apply(this, call)
      if (call[0] === 'ListOffsets' && JSON.stringify(response).includes('awaited') && !isWritten) {
        isWritten = true
        await target.produce('awaited', 1)
      }
      return response
    })
    await createTopics(source.kafka, [{ name: 'awaited' }])
    await target.sleep(2 * SYNC_MS)
    expect(await problemsOf(target)).toEqual([expect.stringContaining('kavka topic restore awaited')])
  }))
