/** Zigzag varints for record encoding. The caller must ensure that the buffer is large enough. */

export function varintBytes(value: number): number {
  return unsignedBytes(((value << 1) ^ (value >> 31)) >>> 0)
}

export function varlongBytes(value: number | bigint): number {
  if (isInt31(value)) return varintBytes(Number(value))
  let bytes = 1
  for (let rest = zigzag(value) >> 7n; rest > 0n; rest >>= 7n) bytes++
  return bytes
}

function unsignedBytes(value: number): number {
  if (value < 0x80) return 1
  if (value < 0x4000) return 2
  if (value < 0x20_0000) return 3
  return value < 0x1000_0000 ? 4 : 5
}

/** Returns the position after the varint. */
export function putVarint(buffer: Buffer, at: number, value: number): number {
  let rest = ((value << 1) ^ (value >> 31)) >>> 0
  let position = at
  while (rest > 0x7f) {
    buffer[position++] = (rest & 0x7f) | 0x80
    rest >>>= 7
  }
  buffer[position++] = rest
  return position
}

/** Returns the position after the complete varint or varlong at `at`. */
export function afterVarint(buffer: Buffer, at: number): number {
  let position = at
  while (buffer[position]! >= 0x80) position++
  return position + 1
}

/** The varlong at `at` must be complete. */
export function exactVarlongAt(buffer: Buffer, at: number): bigint {
  let value = 0n
  for (let position = afterVarint(buffer, at) - 1; position >= at; position--)
    value = BigInt.asUintN(64, (value << 7n) | BigInt(buffer[position]! & 0x7f))
  return (value >> 1n) ^ -(value & 1n)
}

export function putVarlong(buffer: Buffer, at: number, value: number | bigint): number {
  if (isInt31(value)) return putVarint(buffer, at, Number(value))
  let rest = zigzag(value)
  let position = at
  while (rest > 0x7fn) {
    buffer[position++] = Number(rest & 0x7fn) | 0x80
    rest >>= 7n
  }
  buffer[position++] = Number(rest)
  return position
}

function zigzag(value: number | bigint): bigint {
  const exact = BigInt(value)
  return BigInt.asUintN(64, (exact << 1n) ^ (exact >> 63n))
}

function isInt31(value: number | bigint): boolean {
  return value >= -0x4000_0000 && value < 0x4000_0000
}
