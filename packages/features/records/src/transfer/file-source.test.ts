import { Readable } from 'node:stream'
import { fileSource } from './file-source.ts'
import { ProgressConflict } from './source.ts'

/** Each character is a record in its own chunk. The pass stops after `count` chunks. */
async function pass(values: string, progress: string | null, count = Infinity, end = '\n') {
  const chunks = values.split('').map((value) => Buffer.from(`{"value":"${value}"}${end}`))
  const source = fileSource({ read: () => Readable.from(chunks), sizeBytes: 0 })
  const opened = source.open(progress, { startsOver: false, needsSchemas: false })
  let [read, left] = ['', count]
  for await (const lines of opened.chunks) {
    for (const line of lines) if (line.kind === 'record') read += String(line.value)
    if (--left === 0) break
  }
  return { read, progress: opened.progress() }
}

test('an interrupted import resumes after its last record, even after the import of an empty file', async () => {
  const { progress } = await pass('', (await pass('abcd', null, 2)).progress)
  expect((await pass('abcd', progress)).read).toBe('cd')
})

test('a file that was saved again with CRLF is the same import', async () => {
  expect((await pass('abc', (await pass('ab', null)).progress, Infinity, '\r\n')).read).toBe('c')
})

test.each(['xbcd', 'axcd', 'a'])('an interrupted import of abcd rejects %s', async (values) => {
  await expect(pass(values, (await pass('abcd', null, 2)).progress)).rejects.toThrow(ProgressConflict)
})
