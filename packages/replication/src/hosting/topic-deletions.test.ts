import type { Uuid } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { TopicDeletions } from './topic-deletions.ts'
import type { DeletedTopic } from './topic-deletions.ts'

const idOf = (name: string): Uuid => `id-${name}` as Uuid

function deleted(names: string) {
  const scheduler = new VirtualScheduler()
  const batches: string[] = []
  const deletions = new TopicDeletions((topics) => batches.push(topics.map(({ name }) => name).join('')), { scheduler })
  deletions.add(names.split('').map((name) => ({ id: idOf(name), name, partitions: [] })))
  return { scheduler, batches, deletions }
}

test('removes the logs of four topics immediately and of four more in each tick', () => {
  const { scheduler, batches, deletions } = deleted('abcdefghij')
  expect(batches).toEqual('abcd'.split(''))
  expect([deletions.has(idOf('d')), deletions.has(idOf('e'))]).toEqual([false, true])
  scheduler.advanceSync(5)
  expect(batches).toEqual('abcdefghij'.split(''))
})

test('removes the logs of a queued topic first when its name or ID is used again', () => {
  const { scheduler, batches, deletions } = deleted('abcdefgh')
  deletions.makeWayFor({ id: idOf('other'), name: 'other' })
  deletions.makeWayFor({ id: idOf('recreated'), name: 'H' })
  deletions.makeWayFor({ id: idOf('g'), name: 'restored' })
  expect(batches).toEqual('abcdhg'.split(''))
  scheduler.advanceSync(5)
  expect(batches.slice(6)).toEqual('ef'.split(''))
})

test('removes the logs of topics whose names differ only in case', () => {
  const { scheduler, batches } = deleted('abcdeE')
  scheduler.advanceSync(5)
  expect(batches).toEqual('eabcdE'.split(''))
})

test('removes all queued logs when the broker stops', () => {
  const { batches, deletions } = deleted('abcdefghij')
  deletions.stop()
  expect(batches).toEqual(['a', 'b', 'c', 'd', 'efghij'])
})

test('spreads the logs of one large topic over ticks, and removes the rest when its name is used again', () => {
  const scheduler = new VirtualScheduler()
  const batches: DeletedTopic[] = []
  const deletions = new TopicDeletions((topics) => batches.push(...topics), { scheduler })
  const partitions = Array.from({ length: 756 }, (_, partition) => ({ topic: 'large', partition }))
  deletions.add([{ id: idOf('large'), name: 'large', partitions }])
  expect(deletions.has(idOf('large'))).toBe(true)
  deletions.makeWayFor({ id: idOf('recreated'), name: 'large' })
  expect(batches.map((batch) => [batch.partitions.length, batch.isPartial ?? false])).toEqual([
    [128, true],
    [128, true],
    [128, true],
    [128, true],
    [244, false],
  ])
  expect(batches.flatMap((batch) => batch.partitions)).toEqual(partitions)
  expect(deletions.has(idOf('large'))).toBe(false)
})
