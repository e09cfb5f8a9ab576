import { silentLogger, success, systemScheduler } from '@kavka/kernel'
import type { RegistryNode, RegistryOptions } from '../registry-node.ts'
import { MemoryRegistry } from '../testing/memory-registry.ts'
import type { LeaderClient, ReadRequest } from './leader-client.ts'
import { LogFollower } from './log-follower.ts'

/** A follower of a leader that returns one record at a time. */
function followerOf(leader: MemoryRegistry, onRead = (): void => {}, heapBytesMax = Infinity): LogFollower {
  const call = (_: unknown, { offset }: ReadRequest): Promise<unknown> => {
    onRead()
    const endOffset = leader.log.at(-1)!.offset + 1
    const records = leader.log.filter((record) => record.offset >= offset).slice(0, 1)
    const nextOffset = records.length === 0 ? offset : records[0]!.offset + 1
    const hasGaps = records.length < nextOffset - offset
    return Promise.resolve(success({ records, nextOffset, endOffset, hasGaps, isConfirmed: true }))
  }
  const node = { logger: silentLogger, scheduler: systemScheduler, topic: () => ({ id: 'topic' }) }
  return new LogFollower(
    { heapBytesMax } as RegistryOptions,
    node as unknown as RegistryNode,
    { call } as unknown as LeaderClient,
  )
}

test('a node that missed a compacted tombstone reloads, and never shows a partial load', async () => {
  const leader = new MemoryRegistry()
  const seen = new Set<string>()
  const follower = followerOf(leader, () => seen.add(follower.current.state.subjects().join()))
  for (const subject of ['a', 'b', 'c']) leader.register(subject, '"int"')
  await follower.catchUp()
  leader.run('deleteVersion', { subject: 'b', version: 1, permanent: false })
  leader.run('deleteVersion', { subject: 'b', version: 1, permanent: true })
  leader.register('d', '"long"')
  leader.compact()
  await follower.catchUp()
  expect(follower.current.state.subjects()).toEqual(['a', 'c', 'd'])
  expect([...seen]).toEqual(['', 'a,b,c'])
})

test('a catch-up does not rely on a request that was sent before it', async () => {
  const leader = new MemoryRegistry()
  leader.register('a', '"int"')
  const later: Promise<unknown>[] = []
  const follower = followerOf(leader, () => {
    if (later.length > 0) return
    queueMicrotask(() => {
      leader.register('b', '"long"')
      later.push(follower.catchUp(), follower.catchUp())
    })
  })
  await follower.catchUp()
  await later[0]
  expect([later[0] === later[1], follower.current.state.subjects()]).toEqual([true, ['a', 'b']])
})

test('a topic above the limit for writes loads whole, and one above the heap fails with the cause', async () => {
  const leader = new MemoryRegistry()
  for (let index = 0; index < 10; index++) leader.register(`subject-${index}`, '"int"')
  const { bytes } = leader.contents.state
  const roomy = followerOf(leader, undefined, 2 * bytes)
  expect([(await roomy.catchUp()).ok, roomy.current.state.subjects().length]).toEqual([true, 10])
  const small = followerOf(leader, undefined, bytes)
  expect(await small.catchUp()).toMatchObject({ error: { message: expect.stringContaining('larger heap') as string } })
  expect(small.current.state.subjects()).toEqual([])
})
