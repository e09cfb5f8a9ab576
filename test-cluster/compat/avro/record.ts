// Records the sample of Apache Avro's results that the unit tests use. Usage: `node test-cluster/compat/avro/record.ts`
import { writeFileSync } from 'node:fs'
import { askApacheAvro } from './apache-avro.ts'

const file = new URL('../../../packages/features/schemas/src/avro/testdata/apache-avro.tsv', import.meta.url)
writeFileSync(file, `${askApacheAvro(80).join('\n')}\n`)
