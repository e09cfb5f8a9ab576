import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { DerElement } from '../der/der-element.ts'
import { formatName } from './distinguished-name.ts'

test('generated names are formatted as X500Principal of JDK 25 formats them', () => {
  const vectors = JSON.parse(readFileSync(join(__dirname, 'testdata/subjects.json'), 'utf8')) as [
    der: string,
    name: string,
  ][]
  expect(vectors).toHaveLength(400)
  expect(vectors.map(([der]) => [der, formatName(new DerElement(Buffer.from(der, 'hex')))])).toEqual(vectors)
})
