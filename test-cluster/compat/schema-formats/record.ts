// Records the sample of Ajv's verdicts for the unit tests. Usage: `node test-cluster/compat/schema-formats/record.ts`
import { writeFileSync } from 'node:fs'
import { askAjv } from './ajv.ts'

const file = new URL('../../../packages/features/schemas/src/json-schema/testdata/ajv.tsv', import.meta.url)
writeFileSync(file, `${askAjv(100).join('\n')}\n`)
