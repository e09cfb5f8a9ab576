import { readFileSync } from 'node:fs'

import { casesOf, replay, TOPOLOGY_NAMES } from './transcript.ts'

// `node test-cluster/compat/streams-operators/record.ts` records this file again.
const cases = casesOf(readFileSync(new URL('testdata/kafka-streams.txt', import.meta.url), 'utf8'))

describe("the recorded results of Kafka Streams' TopologyTestDriver", () => {
  test.each(TOPOLOGY_NAMES)('topology %s has the same topics, outputs and changelogs', async (name) => {
    const recorded = cases.filter(([head]) => head?.startsWith(`case ${name} `))
    expect(recorded).not.toEqual([])
    for (const lines of recorded) expect(await replay(lines)).toEqual(lines)
  })
})
