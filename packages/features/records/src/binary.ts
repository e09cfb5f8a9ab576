/** Tells binary data from text. The web app bundles this module, so the module has no imports. */

/** Up to this size, data with a control character is more likely a number than text. */
const NUMBER_BYTES_MAX = 8

/** Whether bytes that are valid UTF-8 are nevertheless binary, such as the integer 42 in four bytes. */
export function isBinaryText(text: string): boolean {
  if (text.includes('\0')) return true
  return text.length <= NUMBER_BYTES_MAX && /[^\P{Cc}\t\n\r]/u.test(text)
}

/** Reads the big-endian integers of Kafka's ShortSerializer, IntegerSerializer and LongSerializer. */
export function integerOf(bytes: Uint8Array): string | null {
  if (bytes.length !== 2 && bytes.length !== 4 && bytes.length !== 8) return null
  const unsigned = bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n)
  return String(BigInt.asIntN(8 * bytes.length, unsigned))
}
