/**
 * One request's share of the node's memory for responses. Whatever is still reserved is released when the request
 * completes. From then on, its connection accounts for the encoded response.
 */
export interface ReplyMemory {
  /**
   * Reserves memory before records are read, and returns the number of bytes. That number is smaller than
   * `wantedBytes` if memory is scarce. Returns a promise if no memory is available.
   */
  reserve(wantedBytes: number): number | Promise<number>
  /** Corrects the reservation once the real size is known. A negative number releases memory. */
  adjust(bytes: number): void
}

/** For callers inside the node, which have no connection. */
export const unlimitedReplyMemory: ReplyMemory = { reserve: (wantedBytes) => wantedBytes, adjust: () => {} }
