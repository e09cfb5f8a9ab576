import { emptyImage } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import type { BrokerChannel } from '@kavka/coordinator'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { drainObstacle } from './drain-check.ts'

function imageWith(isr: readonly number[]): IndexedImage {
  const partition = { partition: 0, replicas: [1, 2], leader: isr[0] ?? null, isr, elr: [], lastKnownElr: [] }
  const topic = { id: 'id', name: 'orders', partitions: [partition] }
  return {
    ...emptyImage,
    topics: { byId: new Map([['id', topic]]), byName: new Map([['orders', topic]]) },
    index: { byReplica: new Map([[1, { byTopic: new Map([['id', [0]]]) }]]) },
  } as unknown as IndexedImage
}

type Content = 'empty' | 'replica' | 'future' | 'offline'

function directory(logDir: string, isCordoned: boolean, content: Content): object {
  const partitions = [{ partitionIndex: 0, partitionSize: 1, isFutureKey: content === 'future' }]
  const topics = content === 'replica' || content === 'future' ? [{ name: 'orders', partitions }] : []
  const errorCode = content === 'offline' ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE
  return { errorCode, logDir, isCordoned, usableBytes: -1, topics }
}

async function stallWith(results: readonly object[] | null, isr = [1]): Promise<string | undefined> {
  const brokers = { request: async () => results && { errorCode: ErrorCode.NONE, results } } as unknown as BrokerChannel
  return (await drainObstacle({ brokers, image: () => imageWith(isr) }, 1 as NodeId))?.message
}

test.each<[Content, Content]>([
  ['offline', 'empty'],
  ['offline', 'future'],
  ['offline', 'offline'],
  ['replica', 'offline'],
  ['future', 'replica'],
])('a drain stalls and names the partition if the drained disk is %s and the other is %s', async (drained, other) => {
  expect(await stallWith([directory('/a', true, drained), directory('/b', false, other)])).toContain('orders-0')
})

test.each<[Content, Content]>([
  ['empty', 'replica'],
  ['offline', 'replica'],
  ['empty', 'offline'],
])('a drain completes if the drained disk is %s and the other is %s', async (drained, other) => {
  expect(await stallWith([directory('/a', true, drained), directory('/b', false, other)])).toBeUndefined()
})

test('a drain stalls if the broker does not respond or its cordon was removed', async () => {
  expect(await stallWith(null)).toContain('does not respond')
  expect(await stallWith([directory('/a', false, 'replica'), directory('/b', false, 'empty')])).toContain('cordoned')
})

test.each([[[2]], [[]]])('a drain of a failed disk stalls until the rebuilt replica is in the ISR %j', async (isr) => {
  const directories = [directory('/a', true, 'offline'), directory('/b', false, 'replica')]
  expect(await stallWith(directories, isr)).toMatch(/orders-0.*Keep the disk/)
})
