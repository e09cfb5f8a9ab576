/** Converts keys or values to bytes and back. Null passes through without a call. */
export interface Serde<T> {
  serialize(value: T, topic: string): Buffer
  deserialize(bytes: Buffer, topic: string): T
  /**
   * Called before processing starts, for each topic that uses the serde, including internal topics. For a store, it is
   * called again after each restore, because another instance may have written other data.
   */
  prepare?(use: SerdeUse): Promise<void>
  /**
   * Called before `deserialize` for each input record. Returns a promise only if the serde must load something first,
   * such as the record's schema, and is then called again. A rejection stops the application, even if a dead-letter
   * topic is configured.
   */
  prepareFor?(bytes: Buffer, topic: string, signal?: AbortSignal): Promise<void> | undefined
  /** Returns the part of a serialized key that chooses its partition. Default: the whole key. */
  partitionKey?(bytes: Buffer): Buffer
}

export interface SerdeUse {
  readonly topic: string
  readonly part: 'key' | 'value'
  /** False if the application only reads the topic. */
  readonly isWritten: boolean
  /** True for the changelog of a store. Stored data is deserialized without a call of `prepareFor`. */
  readonly isStored?: boolean
  /** Aborted when the result is no longer needed. */
  readonly signal?: AbortSignal | undefined
}
