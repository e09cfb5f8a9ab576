import { createHash } from 'node:crypto'
import * as fc from 'fast-check'
import { primitives as native } from './native.ts'
import { primitives as portable } from './portable.ts'

const noise = (bytes: number, seed = 0): Buffer =>
  createHash('shake128', { outputLength: bytes }).update(String(seed)).digest()

/** Literals, overlapping matches and distant matches. */
const blocks = fc
  .array(fc.tuple(fc.nat(600), fc.integer({ min: 1, max: 600 }), fc.nat(3)))
  .map((runs) => Buffer.concat(runs.map(([bytes, period, seed]) => Buffer.alloc(bytes, noise(period, seed)))))

function unlessRejected(decompress: () => Buffer): string | null {
  try {
    return decompress().toString('hex')
  } catch {
    return null
  }
}

test.each(['crc32', 'crc32c'] as const)('%s equals that of the native module', async (name) => {
  await fc.assert(fc.property(blocks, (bytes) => portable[name](bytes) === native[name](bytes)))
})

describe.each([
  ['Snappy', 32 * 1024],
  ['Lz4', 64 * 1024],
] as const)('%s', (codec, blockBytes) => {
  const [compress, decompress] = [`compress${codec}`, `decompress${codec}`] as const
  const isExchanged = (plain: Buffer): boolean =>
    native[decompress](portable[compress](plain), plain.length).equals(plain) &&
    portable[decompress](native[compress](plain), plain.length).equals(plain)

  test("the portable and the native codec read each other's blocks", async () => {
    await fc.assert(fc.property(blocks, isExchanged))
    const sizes = [...Array.from({ length: 300 }).keys(), blockBytes]
    expect(sizes.filter((size) => !isExchanged(noise(size)) || !isExchanged(Buffer.alloc(size)))).toEqual([])
  })

  test('a block of several megabytes is read', () => {
    const plain = Buffer.alloc(5_000_000, noise(999))
    expect(portable[decompress](native[compress](plain), plain.length).equals(plain)).toBe(true)
  })

  test('JSON compresses about as well as with the native codec', () => {
    const plain = Buffer.from(JSON.stringify(Array.from(noise(900), (pears, order) => ({ order, pears }))))
    expect(portable[compress](plain).length).toBeLessThan(1.2 * native[compress](plain).length)
  })

  test('both codecs reject the same truncated and corrupt blocks', () => {
    const plain = Buffer.concat([noise(70), Buffer.alloc(400, 'abc'), noise(90)])
    const block = native[compress](plain)
    // The first two bytes of a Snappy block are its size.
    for (let at = 2; at < block.length; at++) {
      const corrupt = [1, 0x0f, 0xfc, 0xff].map((byte) => Buffer.from(block).fill(byte, at, at + 1))
      for (const bad of [block.subarray(0, at), ...corrupt])
        expect(unlessRejected(() => portable[decompress](bad, plain.length))).toBe(
          unlessRejected(() => native[decompress](bad, plain.length)),
        )
    }
  })
})

test('an LZ4 block cannot exceed its limit or expose uninitialized memory', () => {
  for (const plain of [noise(1_000), Buffer.alloc(1_000)])
    expect(() => portable.decompressLz4(native.compressLz4(plain), 900)).toThrow('more than 900 bytes')
  for (const distance of [0, 2])
    expect(() => portable.decompressLz4(Buffer.from([0x10, 97, distance, 0, 0]), 900)).toThrow('outside the block')
})

test('an LZ4 block ends with the literals that the decoders of Java and C require', () => {
  expect(portable.compressLz4(Buffer.alloc(12, 'a')).toString('latin1')).toBe(`\xc0${'a'.repeat(12)}`)
  expect(portable.compressLz4(Buffer.alloc(13, 'a')).toString('latin1')).toBe('\x13a\x01\x00\x50aaaaa')
})
