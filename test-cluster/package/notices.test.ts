/** The notices that the build generates for its bundles. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const root = join(__dirname, '../..')
const bundles = join(root, 'packages/kavka/dist/bundle')
const read = (name: string): string => readFileSync(join(bundles, name), 'utf8')

test('the notices name the packages of every bundle and of the web console', () => {
  const notices = read('THIRD-PARTY-NOTICES.txt')
  const maps = readdirSync(bundles).filter((name) => name.endsWith('.cjs.map'))
  const bundled = maps.flatMap((name) => {
    const sources = /"sources": *\[[^\]]*/.exec(read(name))![0]
    return Array.from(sources.matchAll(/node_modules\/((?:@[^/]+\/)?\w[^/]*)\/(?!node_modules)/g), (match) => match[1]!)
  })
  const names = [...new Set([...bundled, 'react', 'uplot', 'lucide-react'])]
  expect(names).toContain('zod')
  expect(names.filter((name) => !new RegExp(`^${name} \\d`, 'm').test(notices))).toEqual([])
})

test("the built-in .proto files come with their owners' notices, and the package ships them", () => {
  const text = read('THIRD-PARTY-NOTICES.txt')
  for (const owner of ['2008 Google Inc.', 'Google LLC', 'Confluent Inc.']) expect(text).toContain(`Copyright ${owner}`)
  const { files } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { files: string[] }
  expect(files).toEqual(expect.arrayContaining(['NOTICE', 'packages/kavka/dist/bundle/']))
})
