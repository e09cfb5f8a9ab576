/** Checksums and codecs for raw blocks. A decompressor throws if its block is corrupt. */
export interface Primitives {
  crc32(bytes: Uint8Array): number
  crc32c(bytes: Uint8Array): number
  compressSnappy(plain: Buffer): Buffer
  /** `declaredBytes` is the size at the start of the block. The caller has checked it against its limit. */
  decompressSnappy(block: Buffer, declaredBytes: number): Buffer
  /** `plain` has at most 64 KiB. */
  compressLz4(plain: Buffer): Buffer
  /** Also throws if the result would exceed `bytesMax`. */
  decompressLz4(block: Buffer, bytesMax: number): Buffer
}
