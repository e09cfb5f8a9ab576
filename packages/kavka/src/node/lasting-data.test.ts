import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { devProperties } from '../commands/dev.ts'
import { propertiesOf } from '../library/node-properties.ts'
import { withLastingData } from './lasting-data.ts'
import { settingsOf } from './node-settings.ts'
import { withoutSyncIfTemporary } from './temporary-data.ts'

let folder: string
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'kavka-lasting-'))))
afterEach(() => rmSync(folder, { recursive: true }))

function filled(name: string): string {
  mkdirSync(join(folder, name))
  writeFileSync(join(folder, name, 'meta.properties'), 'node.id=1\n')
  return join(folder, name)
}

function withDefault(path: string) {
  const settings = settingsOf(new Map())
  return { ...settings, warnings: [], layout: { ...settings.layout, dataDirectories: [path], metadataDirectory: path } }
}

test("a server does not start empty while its data is in Kafka's default directory", () => {
  const old = filled('old')
  expect(() => withLastingData(withDefault(join(folder, 'new')), old)).toThrow(`mv -T '${old}' '${folder}/new'`)
})

test('a server with data in both directories names the one that it ignores', () => {
  const { warnings } = withLastingData(withDefault(filled('new')), filled('old'))
  expect(warnings).toContainEqual(expect.stringContaining(`Ignoring the data in ${folder}/old`))
})

test.each([
  ['/var/lib/kavka-unused', false],
  ['/tmp/kraft-combined-logs', true],
])('log.dirs=%s is used as it is; warning: %s', (path, warns) => {
  const settings = { ...settingsOf(new Map([['log.dirs', path]])), warnings: [] }
  expect(withLastingData(settings, filled('old')).warnings).toHaveLength(warns ? 1 : 0)
})

test.each([
  ['kavka dev', (data: string) => devProperties(9092, data)],
  ['startNode', (data: string) => propertiesOf({}, data)],
])('%s syncs every directory except its temporary one', (_, propertiesFor) => {
  const syncs = (temporary: string | null, more: Record<string, string> = {}): boolean => {
    const properties = new Map([...propertiesFor(folder), ...Object.entries(more)])
    return settingsOf(withoutSyncIfTemporary(properties, temporary)).config.logFlushIntervalMessages === 1
  }
  expect(syncs(null)).toBe(true)
  expect(syncs(folder)).toBe(false)
  expect(syncs(folder, { 'log.dirs': join(folder, 'named') })).toBe(true)
  expect(syncs(folder, { 'log.flush.interval.messages': '1' })).toBe(true)
})
