/** A tagged field that the schema does not know; kept so that it survives decode and encode (KIP-482). */
export interface UnknownTag {
  readonly tag: number
  readonly data: Buffer
}

/** Real clients send only a few unknown tagged fields. This limit bounds the memory that one struct can use. */
export const UNKNOWN_TAGS_MAX = 64
/** The maximum total size of the unknown tagged fields of one struct. */
export const UNKNOWN_TAG_BYTES_MAX = 128 * 1024

export const NO_UNKNOWN_TAGS: readonly UnknownTag[] = []
