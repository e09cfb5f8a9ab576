import type { MetadataImage } from '@kavka/controller'
import { VirtualScheduler } from '@kavka/testkit'
import { TimelineRecorder } from './timeline-recorder.ts'

function imageOf(isFenced: boolean, replicas: readonly number[]): MetadataImage {
  const orders = { name: 'orders', partitions: [{ partition: 0, leader: 1, isr: replicas, replicas }] }
  const brokers = new Map([1, 2].map((id) => [id, { id, fenced: id === 2 && isFenced }]))
  return { brokers, topics: { byName: new Map([['orders', orders]]) } } as unknown as MetadataImage
}

test.each([
  ['a new broker has no state until it joins', [1], [true, false], [undefined, 'up']],
  ['a new broker that fails after joining is fenced', [1], [true, false, true], [undefined, 'up', 'fenced']],
  ['a broker with replicas is fenced from the first sample', [1, 2], [true, false], ['fenced', 'up']],
])('%s', async (_, replicas, fencings, expected) => {
  const scheduler = new VirtualScheduler()
  let image = imageOf(true, replicas)
  let publish = (): void => {}
  const recorder = new TimelineRecorder({
    nodeId: 1,
    scheduler,
    stopped: new AbortController().signal,
    image: () => image,
    onImage: (listener) => (publish = listener),
    hasActiveController: () => true,
    minIsr: () => 1,
    ping: () => Promise.resolve(true),
    traffic: () => Promise.resolve([]),
  })
  for (const isFenced of fencings) {
    image = { ...imageOf(isFenced, replicas), topics: image.topics }
    publish()
    await scheduler.advance(1_000)
  }
  expect(recorder.samples.map(({ nodes }) => nodes[1]?.state)).toEqual(expected)
})
