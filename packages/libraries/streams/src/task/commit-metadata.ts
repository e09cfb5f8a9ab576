/** The metadata of a committed offset, in Java's format: Base64 of a version, the time and the processors' entries. */
export interface CommitMetadata {
  readonly partitionTime: number
  readonly entries: ReadonlyMap<string, number>
}

const VERSION = 2
const TIME_END = 9
const NO_METADATA: CommitMetadata = { partitionTime: -1, entries: new Map() }

export function encodeCommitMetadata({ partitionTime, entries }: CommitMetadata): string {
  const parts = [Buffer.of(VERSION), int64(partitionTime)]
  if (entries.size > 0) parts.push(int32(entries.size))
  for (const [name, value] of entries) parts.push(int32(Buffer.byteLength(name)), Buffer.from(name), int64(value))
  return Buffer.concat(parts).toString('base64')
}

/** Metadata that another client wrote, such as the tool that resets offsets, counts as none. */
export function decodeCommitMetadata(text: string): CommitMetadata {
  const bytes = Buffer.from(text, 'base64')
  if (bytes.length < TIME_END || (bytes[0] !== 1 && bytes[0] !== VERSION)) return NO_METADATA
  try {
    return { partitionTime: Number(bytes.readBigInt64BE(1)), entries: readEntries(bytes.subarray(TIME_END)) }
  } catch {
    return NO_METADATA
  }
}

function readEntries(bytes: Buffer): Map<string, number> {
  const entries = new Map<string, number>()
  let at = 4
  for (let left = bytes.length === 0 ? 0 : bytes.readInt32BE(0); left > 0; left--) {
    const nameEnd = at + 4 + bytes.readUInt32BE(at)
    entries.set(bytes.toString('utf8', at + 4, nameEnd), Number(bytes.readBigInt64BE(nameEnd)))
    at = nameEnd + 8
  }
  return entries
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

function int64(value: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(BigInt(value))
  return bytes
}
