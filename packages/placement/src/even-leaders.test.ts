import { evenLeaders } from './even-leaders.ts'
import { Layout } from './layout.ts'

const TOPICS = 10
const PARTITIONS = 600

test.each([2, 3, 6])('%i brokers even out thousands of leaders in few searches, also within each topic', (count) => {
  const replicas = Array.from({ length: count }, (_, id) => id)
  const brokers = replicas.map((id) => ({ id, rack: null, role: 'target' }) as const)
  const shared = { replicas, replicationFactor: count, sizeBytes: 0, outOfSync: [], isPinned: false }
  const partitions = Array.from({ length: TOPICS * PARTITIONS }, (_, index) => ({
    ...shared,
    topic: `topic-${index % TOPICS}`,
    partition: Math.floor(index / TOPICS),
  }))
  const layout = new Layout(brokers, partitions)
  const searches = [...evenLeaders(layout, () => true)].length
  expect(searches).toBeLessThan(partitions.length / 10)
  const led = Map.groupBy(layout.partitions, (one) => `${one.source.topic} ${one.replicas[0]}`)
  expect(led.size).toBe(TOPICS * count)
  for (const { length } of led.values()) expect(Math.abs(length - PARTITIONS / count)).toBeLessThanOrEqual(1)
  for (const { length } of Map.groupBy(layout.partitions, (one) => one.replicas[0]).values())
    expect(length).toBe(partitions.length / count)
})
