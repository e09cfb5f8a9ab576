/** Reuses the memory of received records. A buffer that is never released is garbage collected. */
export interface BufferPool {
  readonly allocate: (sizeBytes: number) => Buffer
  /**
   * Frees the whole buffer that contains `bytes`, after the logs have written the appends of this tick. Release it in
   * one tick only. Memory of another origin is allowed, but must not be used again either.
   */
  release(bytes: Buffer): void
}
