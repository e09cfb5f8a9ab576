const POLYNOMIAL_REVERSED = 0x82f6_3b78
const SLICE_BYTES = 8

/**
 * Lookup table for slicing-by-8 (Kounavis and Berry, 2005). The entry at index `distance * 256 + byte` is the CRC
 * contribution of that byte when `distance` more bytes follow it.
 */
const table = createTable()

export function crc32cInJavaScript(bytes: Uint8Array, start: number, end: number): number {
  let crc = -1
  let at = start
  for (; at + SLICE_BYTES <= end; at += SLICE_BYTES) {
    const word = crc ^ (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24))
    crc =
      table[0x700 + (word & 0xff)]! ^
      table[0x600 + ((word >>> 8) & 0xff)]! ^
      table[0x500 + ((word >>> 16) & 0xff)]! ^
      table[0x400 + (word >>> 24)]! ^
      table[0x300 + bytes[at + 4]!]! ^
      table[0x200 + bytes[at + 5]!]! ^
      table[0x100 + bytes[at + 6]!]! ^
      table[bytes[at + 7]!]!
  }
  for (; at < end; at++) crc = (crc >>> 8) ^ table[(crc ^ bytes[at]!) & 0xff]!
  return ~crc >>> 0
}

function createTable(): Int32Array {
  const entries = new Int32Array(SLICE_BYTES * 256)
  // The CRC is linear, so the entry for a byte is the XOR of the entries for its bits.
  let ofBit = 1
  for (let bit = 128; bit > 0; bit >>= 1) {
    ofBit = (ofBit & 1) === 1 ? (ofBit >>> 1) ^ POLYNOMIAL_REVERSED : ofBit >>> 1
    for (let others = 0; others < 256; others += bit * 2) entries[others + bit] = entries[others]! ^ ofBit
  }
  for (let at = 256; at < entries.length; at++) {
    const nearer = entries[at - 256]!
    entries[at] = (nearer >>> 8) ^ entries[nearer & 0xff]!
  }
  return entries
}
