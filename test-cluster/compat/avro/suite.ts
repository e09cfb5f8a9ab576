/** Compares Kavka's Avro implementation with Apache Avro's Java library on generated pairs of schemas. */
import { differencesFromApacheAvro } from '@kavka/schemas/testing'
import { avroClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { same, type CompatSuite } from '../check.ts'
import { askApacheAvro } from './apache-avro.ts'

const PAIRS = 20_000

export const avroSuite: CompatSuite = {
  name: 'Apache Avro 1.12.2',
  pace: 'long',
  hasOwnClusters: true,
  install: async () => void avroClasspath(),
  checks: [
    {
      name: `canonical text, compatibility verdicts and encodings agree on ${PAIRS} generated pairs`,
      async run() {
        const lines = askApacheAvro(PAIRS)
        same(lines.length, PAIRS, 'results')
        const differences = lines.flatMap((line, index) => differencesFromApacheAvro(index + 1, line))
        same(differences.slice(0, 3), [], `${differences.length} differences`)
        const verdicts = lines.flatMap((line) => line.split('\t').slice(2, 4))
        const share = verdicts.filter((verdict) => verdict === 'true').length / verdicts.length
        same(verdicts.length > PAIRS && share > 0.2 && share < 0.8, true, `both verdicts are frequent (${share})`)
      },
    },
  ],
}
