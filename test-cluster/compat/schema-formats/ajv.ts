import { createRequire } from 'node:module'
import { JSON_VALUES, jsonSchemaPair, verdictBits } from '@kavka/schemas/testing'
import { npmPackageHome } from '../npm-package.ts'

interface Ajv {
  compile(schema: object): (value: unknown) => boolean
}

export const installAjv = (): string => npmPackageHome('ajv', 'ajv@8.21.0')

/** Returns one line for `differencesFromAjv` for each generated pair, from seed 1. */
export function askAjv(pairs: number): string[] {
  const Ajv2020 = createRequire(`${installAjv()}/`)('ajv/dist/2020') as new (options: object) => Ajv
  const ajv = new Ajv2020({ strict: false, validateSchema: false, meta: false, code: { optimize: false } })
  const verdicts = (schema: object): string => {
    const text = JSON.stringify(schema)
    const has = (keywords: string): boolean => new RegExp(`"(${keywords})"`).test(text)
    // Ajv departs from the specification for `contains` beside a tuple, and in what conditional keywords evaluate.
    if (has('contains') && has('prefixItems')) return '-'
    if (has('unevaluatedItems|unevaluatedProperties') && has('contains|if|anyOf|oneOf|dependentSchemas')) return '-'
    const validate = ajv.compile(schema)
    return verdictBits(JSON_VALUES.map((value) => validate(value))).toString(16)
  }
  return Array.from({ length: pairs }, (_, index) =>
    jsonSchemaPair(index + 1)
      .map(verdicts)
      .join('\t'),
  )
}
