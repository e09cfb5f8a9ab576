import { StreamsBuilder } from '../../dsl/streams-builder.ts'
import { JoinWindows } from '../../dsl/windows.ts'
import { Serdes } from '../../serdes/serdes.ts'
import { compile } from '../../topology/compile.ts'
import { inJavaOrder } from './copartition-order.ts'
import { topologyField } from './heartbeat-fields.ts'

// The expected orders were recorded from Kafka Streams 4.4.0.

test('a join sends its copartitioned topics in the order of Java', () => {
  const builder = new StreamsBuilder()
  const strings = { key: Serdes.string, value: Serdes.string }
  builder
    .stream('__shop-clicks', strings)
    .join(builder.stream('__shop-purchases', strings), (click) => click, JoinWindows.of(1), { name: 'matches' })
  const [subtopology] = topologyField(compile(builder.build(), 'shop'), -1).subtopologies
  expect(subtopology!.copartitionGroups.map(({ sourceTopics }) => sourceTopics)).toEqual([[1, 0]])
})

test('several copartition groups have the order of Java', () => {
  const groups = [
    ['users-39978', 'orders-64254', 'users-4434'],
    ['users-40317', 'orders-36569'],
  ]
  expect(inJavaOrder(groups.map((topics) => topics.toSorted()).toReversed())).toEqual(groups)
})
