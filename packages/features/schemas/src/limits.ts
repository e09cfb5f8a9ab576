/** Limits on untrusted schemas and payloads. The package's README lists them. */
export const SCHEMA_LIMITS = {
  /** The size of a new schema's text in UTF-8. */
  textBytes: 1024 * 1024,
  /** Levels of JSON objects and arrays in a schema's text. */
  nesting: 256,
  /** Schemas that one schema references, directly or indirectly. */
  references: 1000,
  /** The length of a chain of references. */
  referenceDepth: 50,
  /** Subschemas that a JSON Schema reaches, including those of its references. */
  subschemas: 100_000,
  /** Characters of all patterns of a JSON Schema, with counted repetitions such as `a{10}` expanded. */
  patternSize: 200_000,
  /** The same for one pattern of a new schema, because compiling a pattern cannot pause. */
  singlePatternSize: 10_000,
  /** Levels of nested values in a payload. */
  payloadNesting: 256,
  /** Values in one JSON text. Each takes far more memory than its characters do. */
  jsonValues: 1_000_000,
  /** Characters of JSON text that one payload may decode to. */
  decodedLength: 64 * 1024 * 1024,
  /** Pairs of types that one compatibility check may compare. */
  comparisons: 500_000,
  /** Incompatibilities, and warnings, that one compatibility check reports. */
  findings: 100,
} as const
