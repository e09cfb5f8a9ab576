// Records the sample of Kafka Streams' results that the unit tests use.
// Usage: `node test-cluster/compat/streams-operators/record.ts`
import { writeFileSync } from 'node:fs'
import { TOPOLOGY_NAMES } from '@kavka/streams/testing'
import { generateCase } from './inputs.ts'
import { askJavaDriver } from './java-driver.ts'

/** Results that depend on time need more inputs to reach every bound. */
const stepsOf = (name: string): number => (/^(tumbling|hopping|session|strict|stream-stream)/.test(name) ? 40 : 21)

const file = new URL('../../../packages/libraries/streams/src/testing/testdata/kafka-streams.txt', import.meta.url)
writeFileSync(file, askJavaDriver(TOPOLOGY_NAMES.flatMap((name) => generateCase(name, 0, stepsOf(name)))))
