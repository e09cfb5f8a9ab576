import { topologyText } from './describe-topology.ts'

const node = (name: string, nodeType: number, fields: object) => ({
  name,
  nodeType,
  sourceTopics: [],
  sinkTopic: null,
  stores: [],
  successors: [],
  ...fields,
})

test('prints subtopologies and global stores as Kafka Streams does', () => {
  const nodes = [
    node('in', 1, { sourceTopics: ['b', 'a'], successors: ['count'] }),
    node('count', 2, { stores: ['counts'], successors: ['out'] }),
    node('out', 3, { sinkTopic: 'totals' }),
  ]
  const source = node('rates', 1, { sourceTopics: ['r'], successors: ['update'] })
  const globalStores = [{ source, processor: node('update', 2, {}) }]
  expect(topologyText({ subtopologies: [{ subtopologyId: '0', nodes }], globalStores })).toBe(`Topologies:
   Sub-topology: 0
    Source: in (topics: [a, b])
      --> count
    Processor: count (stores: [counts])
      --> out
      <-- in
    Sink: out (topic: totals)
      <-- count

   Sub-topology: 1 for global store (will not generate tasks)
    Source: rates (topics: [r])
      --> update
    Processor: update (stores: [])
      --> none
      <-- rates

`)
})
