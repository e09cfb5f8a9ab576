/** Avro, Protobuf and JSON Schema behind one interface. The package does no I/O. */
export type * from './schema.ts'
export * from './wire/subject-names.ts'
export * from './wire/wire-format.ts'
export { SCHEMA_LIMITS } from './limits.ts'
export { parseSchema, parseSchemaInSteps } from './parse-schema.ts'
export { complete, type Steps } from './steps.ts'
export { protobufImports, protobufMessages } from './protobuf/protobuf-schema.ts'
export * from './text-diff.ts'
