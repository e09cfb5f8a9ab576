/** A tagged field that the schema does not know; kept so that it survives decode and encode (KIP-482). */
export interface UnknownTag {
  readonly tag: number
  readonly data: Buffer
}

/** Real clients send only a few unknown tagged fields. This limit bounds the memory that one struct can use. */
export const UNKNOWN_TAGS_MAX = 64
/** The maximum total size of the unknown tagged fields of one struct. */
export const UNKNOWN_TAG_BYTES_MAX = 128 * 1024
/** Only the frame size limits this tag of ApiVersions, in which version 0.3.0 sends HTTP bodies (`legacy-forms.ts`). */
export const UNBOUNDED_TAG = 10_003

export const NO_UNKNOWN_TAGS: readonly UnknownTag[] = []
