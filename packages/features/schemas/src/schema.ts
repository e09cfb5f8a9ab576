/**
 * The interface that Avro, Protobuf and JSON Schema implement. Values cross it as JSON text, because `JSON.parse` would
 * round 64-bit numbers.
 */
import type { Result } from '@kavka/kernel'
import { attemptInSteps } from './rejection.ts'
import { complete, type Steps } from './steps.ts'
import { changeTags, listTags, type TagChanges, type TaggedEntity, type TagTargets } from './tags.ts'

export type SchemaType = 'AVRO' | 'PROTOBUF' | 'JSON'

/** A reference whose target is already parsed. `name` is the Avro full name, the import path or the `$ref`. */
export interface ResolvedReference {
  readonly name: string
  readonly schema: Schema
}

export interface ParseOptions {
  /**
   * The text is already registered, possibly by another registry. The parser then skips the checks that only new
   * schemas must pass: the size limit, Avro's names and defaults, and the form of JSON Schema's keywords.
   */
  readonly isStored?: boolean
  /**
   * The sender asked for normalization. Confluent's Java serializer then leaves map entries out of its message indexes,
   * although its .proto text declares them.
   */
  readonly senderNormalizes?: boolean
}

/** A difference between two schemas that breaks a reader or changes its values. */
export interface Finding {
  /** A stable name for the rule, such as `READER_FIELD_MISSING_DEFAULT_VALUE`. */
  readonly rule: string
  /** The field or type concerned, such as `Order.customer.id`. */
  readonly path: string
  /** What is wrong, in terms of "the reader" and "the writer". */
  readonly message: string
  /** A change that would be accepted. */
  readonly remedy: string
}

export interface Compatibility {
  /** Empty if the reader can read everything that the writer writes. */
  readonly incompatibilities: readonly Finding[]
  /** Changes that are compatible but can silently alter some values, such as a narrower type. */
  readonly warnings: readonly Finding[]
}

export interface CompatibilityOptions {
  /** JSON Schema only: optional properties may be added and removed. */
  readonly isLenient?: boolean
}

export interface CodecOptions {
  /** Protobuf only: the index path of the message in the schema. The default is `[0]`, the first message. */
  readonly messageIndexes?: readonly number[]
  /**
   * Avro only. `wrapped` is Avro's JSON encoding, in which a union value names its branch. `plain` (the default) omits
   * the branch when it decodes, and accepts either form when it encodes.
   */
  readonly unions?: 'plain' | 'wrapped'
  /** Avro only. `readable` has decimals as numbers and times in ISO 8601. The default is the underlying type. */
  readonly logicalTypes?: 'readable' | 'underlying'
  /** Bytes that `encode` puts before the payload, which saves a copy. */
  readonly prefix?: Uint8Array
}

/** Code on a node's event loop uses the methods that return `Steps`. */
export abstract class Schema {
  abstract readonly type: SchemaType
  readonly references: readonly ResolvedReference[]
  /** The text that the registry stores and compares. */
  readonly canonicalText: string
  /** The estimated heap usage after the first use. Set if it can be far more than the length of the text suggests. */
  readonly compiledBytes?: number

  constructor(references: readonly ResolvedReference[], canonicalText: string) {
    this.references = references
    this.canonicalText = canonicalText
  }

  /** The text that `normalize=true` stores and compares. */
  abstract normalizedTextInSteps(): Steps<string>
  /** Schemas with the same references may share an ID if this text is equal. Avro inlines the references. */
  abstract equivalenceText(): Steps<string>
  /** The text for a `format` parameter (`serialized`, `resolved`). An unknown format gives the canonical text. */
  abstract formattedTextInSteps(format: string): Steps<string>
  /** The name that the RecordName subject strategies use, or null if the schema has none. */
  abstract recordName(messageIndexes?: readonly number[]): string | null
  /** Checks whether this schema can read data that was written with `writer`, which has the same type. */
  abstract checkReadsInSteps(writer: Schema, options?: CompatibilityOptions): Steps<Compatibility>
  /** The names of the fields of the top-level record, object or messages. */
  abstract topLevelFields(): string[]
  /** Checks a payload (without the wire format's prefix). Returns the reason if the payload is invalid. */
  abstract validate(payload: Uint8Array, options?: CodecOptions): string | null
  /** Decodes a payload to JSON text without white space between its tokens. */
  abstract decode(payload: Uint8Array, options?: CodecOptions): Result<string, string>
  /** Encodes JSON text as a payload. */
  abstract encode(json: string, options?: CodecOptions): Result<Buffer, string>
  protected abstract tagTargets(): Steps<TagTargets>

  checkReads(writer: Schema, options?: CompatibilityOptions): Compatibility {
    return complete(this.checkReadsInSteps(writer, options))
  }

  /** The canonical or normalized text that earlier releases stored for this schema. */
  *formerText(isNormalized: boolean): Steps<string> {
    return isNormalized ? yield* this.normalizedTextInSteps() : this.canonicalText
  }

  /** The entities that have inline tags. */
  *taggedEntities(): Steps<TaggedEntity[]> {
    return yield* listTags(yield* this.tagTargets())
  }

  /** The canonical text with other inline tags. */
  *retaggedText(changes: TagChanges): Steps<Result<string, string>> {
    return yield* attemptInSteps(changeTags(yield* this.tagTargets(), changes))
  }
}
