/** Generated schemas, for the unit tests and for the comparisons with independent implementations. */
export { avroPair } from './avro-pairs.ts'
export { differencesFromApacheAvro } from './apache-avro.ts'
export { JSON_VALUES, jsonSchemaPair } from './json-schema-pairs.ts'
export { differencesFromAjv, verdictBits } from './ajv-verdicts.ts'
export { protobufPair } from './protobuf-pairs.ts'
