/** Limits on untrusted Protobuf schemas and payloads, in addition to `SCHEMA_LIMITS`. */
export const PROTOBUF_LIMITS = {
  /** Nesting of messages in a schema, and of values in an option. */
  schemaDepth: 32,
  /** Declarations, option values, reserved names and number ranges in one file. */
  elements: 50_000,
  /** An element counts once more for every so many characters in the full name of its message or package. */
  charactersPerElement: 32,
  /** An option value counts once more for every so many characters in its name and text. */
  optionCharactersPerElement: 256,
  /** Reserved ranges and extension ranges in one message or enum. */
  ranges: 1000,
  /** Values in all options of one file, including those in lists and messages. */
  optionValues: 50_000,
  imports: 1000,
  /** Adjacent string literals that form one value. */
  stringParts: 10_000,
  /** Values directly in one message of a descriptor. */
  descriptorValues: 100_000,
  fullNameCharacters: 512,
  /** Nesting of messages in a payload. The Java and C++ libraries have the same limit. */
  payloadDepth: 100,
  /** Values in one payload that is decoded to JSON. */
  payloadValues: 1_000_000,
} as const
