/** Mutants of schemas: a wrong value, and an incompatible change that passes. */
import type { Mutant } from './mutant.ts'

const SCHEMAS = 'packages/features/schemas/src'

export const schemaMutants: readonly Mutant[] = [
  {
    name: 'an Avro long loses digits beyond 53 bits',
    file: `${SCHEMAS}/avro/avro-input.ts`,
    find: 'return (zigzag >> 1n) ^ -(zigzag & 1n)',
    replace: 'return BigInt(Number((zigzag >> 1n) ^ -(zigzag & 1n)))',
    test: `${SCHEMAS}/avro/avro-schema.test.ts`,
    title: 'encodes and decodes',
  },
  {
    name: 'a negative Avro integer is off by one',
    file: `${SCHEMAS}/avro/avro-input.ts`,
    find: '-magnitude - 1',
    replace: '-magnitude',
    test: `${SCHEMAS}/avro/avro-schema.test.ts`,
    title: 'encodes and decodes',
  },
  {
    name: 'a new Avro field without a default is compatible',
    file: `${SCHEMAS}/avro/avro-compatibility.ts`,
    find: '} else if (field.default === undefined) {',
    replace: '} else if (false) {',
    test: `${SCHEMAS}/avro/avro-schema.test.ts`,
    title: 'explains incompatibility',
  },
  {
    name: "a change of an Avro decimal's scale is only a warning",
    file: `${SCHEMAS}/avro/avro-compatibility.ts`,
    find: 'change !== null && changesMeaning(change)',
    replace: 'false',
    test: `${SCHEMAS}/avro/avro-schema.test.ts`,
    title: 'explains incompatibility',
  },
  {
    name: 'a Protobuf sint is written without its zigzag encoding',
    file: `${SCHEMAS}/protobuf/codec/binary-writer.ts`,
    find: 'value >= 0 && !isZigzag',
    replace: 'value >= 0',
    test: `${SCHEMAS}/protobuf/generated-schemas.test.ts`,
    title: 'the codec agrees with protobufjs',
  },
  {
    name: 'a Protobuf field may change to a type with another encoding',
    file: `${SCHEMAS}/protobuf/compatibility.ts`,
    find: '!group.includes(read.kind)',
    replace: 'false',
    test: `${SCHEMAS}/protobuf/protobuf-schema.test.ts`,
    title: 'and a reader with',
  },
  {
    name: 'a JSON Schema may require a property that the writer omits',
    file: `${SCHEMAS}/json-schema/presence-rules.ts`,
    find: 'nested.fillsDefaults && hasDefault(declared)',
    replace: 'nested.fillsDefaults',
    test: `${SCHEMAS}/json-schema/json-schema.test.ts`,
    title: 'a required property needs a default',
  },
]
