import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { recordTextOf } from './record-text.ts'
import { decodeText } from './text-encoding.ts'

const TEXT = 'log.dirs=/données\r\n'
const little = (text: string): Buffer => Buffer.from(text, 'utf16le')
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')

describe('a text file', () => {
  test.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a BOM', Buffer.from(`\uFEFF${TEXT}`)],
    ['ISO 8859-1', latin1(TEXT)],
    ['UTF-16LE', little(TEXT)],
    ['UTF-16BE', little(TEXT).swap16()],
    ['UTF-16LE with a BOM', little(`\uFEFF${TEXT}`)],
    ['UTF-16BE with a BOM', little(`\uFEFF${TEXT}`).swap16()],
    ['UTF-16 with a one-byte line break', Buffer.concat([little(TEXT), latin1('\n')])],
  ])('in %s is read', (_name, bytes) => {
    expect(decodeText(bytes, 'a.txt')).toBe(TEXT)
  })

  test('may be empty, or use the characters that Windows-1252 adds', () => {
    expect(decodeText(Buffer.alloc(0), 'a.txt')).toBe('')
    expect(decodeText(latin1('5 \x80 \x96 \x93\x9f\x94'), 'a.txt')).toBe('5 € – “Ÿ”')
  })

  test.each([
    ['is UTF-32', Buffer.from('fffe000061000000', 'hex')],
    ['starts as UTF-16, but is truncated', little(TEXT).subarray(0, 9)],
    ['starts as UTF-16, but is truncated', little('\uFEFFa=\uD83Db')],
    ['changes to UTF-16 in line 3', Buffer.concat([Buffer.from(TEXT + TEXT), little('a.b=1')])],
  ])('is rejected if it %s', (problem, bytes) => {
    expect(() => decodeText(bytes, 'a.txt')).toThrow(`a.txt ${problem}`)
  })
})

describe.each([1, 3, 1_000])('record input in chunks of %d bytes', (size) => {
  const read = (bytes: Buffer): Promise<Buffer> => {
    const count = Math.ceil(bytes.length / size)
    const chunks = Array.from({ length: count }, (_, index) => bytes.subarray(index * size, (index + 1) * size))
    return buffer(recordTextOf(Readable.from(chunks), 'the input'))
  }

  test('becomes UTF-8 if it has a BOM', async () => {
    const marked = '\uFEFFa上😀\r\nb'
    for (const bytes of [Buffer.from(marked), little(marked), little(marked).swap16()])
      expect(String(await read(bytes))).toBe(marked.slice(1))
    await expect(read(little(marked).subarray(0, -1))).rejects.toThrow('the input starts as UTF-16')
  })

  test.each(['', '0a', '4bf66c6e0a', '610062000a00', 'fffe0a', 'fffe00010a', 'fffe01000a00', '610aefbbbf'])(
    'keeps the bytes %s',
    async (hex) => {
      expect((await read(Buffer.from(hex, 'hex'))).toString('hex')).toBe(hex)
    },
  )
})
