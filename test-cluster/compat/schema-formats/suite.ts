/** Compares Kavka's Protobuf with protoc and Google's Python library, and its JSON Schema with Ajv. */
import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { isDeepStrictEqual } from 'node:util'
import { complete, parseSchema } from '@kavka/schemas'
import type { Schema } from '@kavka/schemas'
import { differencesFromAjv, protobufPair } from '@kavka/schemas/testing'
import { same, type CompatSuite } from '../check.ts'
import { pythonWith } from '../python-environment.ts'
import { askAjv, installAjv } from './ajv.ts'

const PROTOBUF_PAIRS = 500
const JSON_PAIRS = 2_000

interface ProtocResult {
  readonly descriptor: string
  readonly survives: boolean
  readonly records: readonly { messageIndexes: number[]; name: string; hex: string; json: unknown }[]
}

function parse(text: string, senderNormalizes = false): Schema {
  const parsed = parseSchema('PROTOBUF', text, [], { senderNormalizes })
  if (!parsed.ok) throw new Error(`${parsed.error}: ${text}`)
  return parsed.value
}

function differencesFromProtoc([first, second]: [string, string], result: ProtocResult): string[] {
  const [file, described] = [parse(first), parse(result.descriptor, true)]
  const sharesId = complete(file.equivalenceText()) === complete(described.equivalenceText())
  // These are all the texts that the registry may store under the ID that a sender of the descriptor gets.
  const texts = [
    described.canonicalText,
    complete(described.normalizedTextInSteps()),
    ...(sharesId ? [file.canonicalText] : []),
  ]
  const differences = texts.flatMap((text) => {
    const stored = parse(text)
    return result.records.flatMap(({ name, hex, json, ...options }) => {
      const decoded = stored.decode(Buffer.from(hex, 'hex'), options)
      const isRead = decoded.ok && isDeepStrictEqual(JSON.parse(decoded.value), json)
      return isRead && stored.recordName(options.messageIndexes) === name
        ? []
        : `${name} ${JSON.stringify(json)} is read as ${JSON.stringify(decoded)} with ${text}`
    })
  })
  const { incompatibilities, warnings } = parse(second).checkReads(file)
  const losesValues = incompatibilities.length + warnings.length === 0 && !result.survives
  return losesValues ? [...differences, `${second} loses values of ${first}`] : differences
}

export const schemaFormatsSuite: CompatSuite = {
  name: 'protoc and Ajv',
  pace: 'long',
  hasOwnClusters: true,
  install: async () => {
    pythonWith('grpcio-tools')
    installAjv()
  },
  checks: [
    {
      name: `message indexes, values and compatible changes agree with protoc on ${PROTOBUF_PAIRS} generated pairs`,
      async run() {
        const pairs = Array.from({ length: PROTOBUF_PAIRS }, (_, index) => protobufPair(index + 1, true))
        const program = fileURLToPath(new URL('protoc_oracle.py', import.meta.url))
        const options = { input: JSON.stringify(pairs), encoding: 'utf8', maxBuffer: 2 ** 28 } as const
        const results = JSON.parse(execFileSync(pythonWith('grpcio-tools'), [program], options)) as ProtocResult[]
        const differences = pairs.flatMap((pair, index) => differencesFromProtoc(pair, results[index]!))
        same(differences.sort((a, b) => a.length - b.length).slice(0, 3), [], `${differences.length} differences`)
        same(new Set(results.map(({ survives }) => survives)).size, 2, 'outcomes of the round trips')
      },
    },
    {
      name: `validation and compatible changes agree with Ajv on ${JSON_PAIRS} generated pairs`,
      async run() {
        const differences = askAjv(JSON_PAIRS).flatMap((line, index) => differencesFromAjv(index + 1, line).differences)
        same(differences.sort((a, b) => a.length - b.length).slice(0, 3), [], `${differences.length} differences`)
      },
    },
  ],
}
