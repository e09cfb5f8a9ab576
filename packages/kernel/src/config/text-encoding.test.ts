import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { recordTextOf } from './record-text.ts'
import { decodeText, readFailureOf, readPemText, readPropertiesText, TextEncodingError } from './text-encoding.ts'

const TEXT = 'log.dirs=/données\r\n'
const little = (text: string): Buffer => Buffer.from(text, 'utf16le')
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')

describe('a text file', () => {
  test.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a BOM', Buffer.from(`\uFEFF${TEXT}`)],
    ['UTF-16LE with a BOM', little(`\uFEFF${TEXT}`)],
    ['UTF-16BE with a BOM', little(`\uFEFF${TEXT}`).swap16()],
  ])('in %s is read', (_name, bytes) => {
    expect(decodeText(bytes, 'a.txt')).toBe(TEXT)
  })

  test.each(['', '\uFFFD'])('may be %j', (text) => {
    expect(decodeText(Buffer.from(text), 'a.txt')).toBe(text)
  })

  test.each([
    ['a byte that is not valid UTF-8 in line 1', latin1('#passw\xf6rd')],
    ['a byte that is not valid UTF-8 in line 2', little('\uFEFFa=1\nb=\uD83Db')],
    ['a zero byte in line 1', Buffer.from('fffe000061000000', 'hex')],
    ['a zero byte in line 1', little('a=1')],
    ['a zero byte in line 3', Buffer.concat([Buffer.from(TEXT + TEXT), little('a.b=1')])],
  ])('is rejected if it has %s', (problem, bytes) => {
    expect(() => decodeText(bytes, 'a.txt')).toThrow(`a.txt has ${problem}; save it as UTF-8`)
  })

  test('is rejected if UTF-8 lines were appended to its UTF-16 properties', () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'kavka-text-'))
    const file = join(directory.path, 'a')
    const valid = '\uFEFF# 注释\r\na=值\\\r\n  值\r\nclé=1\r\n'
    for (const bytes of [little(valid), little(valid).swap16()]) {
      writeFileSync(file, bytes)
      expect(readPropertiesText(file)).toBe(valid.slice(1))
      writeFileSync(file, Buffer.concat([bytes, Buffer.from('node.id=1\n')]))
      expect(() => readPropertiesText(file)).toThrow(`${file} is UTF-16 and has an invalid key in line 5`)
    }
    writeFileSync(file, '密码=1\n')
    expect(readPropertiesText(file)).toBe('密码=1\n')
  })

  test('is not named again in the reason for a failed read', () => {
    expect(readFailureOf(new TextEncodingError('a.txt', 'has a zero byte'))).toBe(
      'it has a zero byte; save it as UTF-8',
    )
    expect(readFailureOf(new Error('EACCES'))).toBe('EACCES')
  })

  test('may have an invalid byte only in a comment', () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'kavka-text-'))
    const file = join(directory.path, 'a')
    const read = (text: string, reader = readPropertiesText): string => {
      writeFileSync(file, latin1(text))
      return reader(file)
    }
    expect(read('# \xe9 \\\n ! \xe9\r\na=\xc3\xa9\nb=7 # d\xedas')).toContain('\na=é\n')
    for (const text of ['# \xe9\na=\xe9', '# \\\n\xe9=1', 'a=b\\\r\n # \xe9', '\ra=/b # \xe9'])
      expect(() => read(text)).toThrow(`${file} has a byte that is not valid UTF-8 in line 2`)
    expect(read('name: \xe9\n-----BEGIN A-----\nAA\n-----END A-----\n\0', readPemText)).toContain('AA')
    expect(() => read(`\n${little('-----BEGIN').toString()}`, readPemText)).toThrow('a zero byte in line 2')
    expect(() => read('\xe9\n-----BEGIN A-----\nA\xa0A\n-----END A-----', readPemText)).toThrow('in line 3')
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
    expect(await read(little('\uFEFF'))).toHaveLength(0)
    await expect(read(little(marked).subarray(0, -1))).rejects.toThrow('the input starts as UTF-16')
  })

  test.each(['', '0a', '4bf66c6e0a', '610062000a00', 'ff', 'ff0a', '610aefbbbf'])('keeps the bytes %s', async (hex) => {
    expect((await read(Buffer.from(hex, 'hex'))).toString('hex')).toBe(hex)
  })
})
