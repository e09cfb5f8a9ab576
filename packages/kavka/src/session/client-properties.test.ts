import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { clientPropertiesOf } from './client-properties.ts'
import { profilesFile, readProfiles, writeProfiles } from './profiles.ts'

const home = mkdtempSync(join(tmpdir(), 'kavka-profiles-'))
const environment = { XDG_CONFIG_HOME: home }

afterAll(() => rmSync(home, { recursive: true }))

const brokersOf = (options: { readonly brokers?: string; readonly profile?: string }, more = {}): unknown =>
  clientPropertiesOf({ property: [], ...options }, { ...environment, ...more })['bootstrap.servers']

test('precedence is options, environment, current profile, default', () => {
  expect(brokersOf({})).toBe('127.0.0.1:9092')
  const profiles = {
    live: { brokers: 'live:9092', properties: { 'request.timeout.ms': '5' } },
    test: { brokers: 'test:9092', properties: {} },
  }
  writeProfiles({ version: 1, current: 'live', profiles }, profilesFile(environment))
  expect(brokersOf({})).toBe('live:9092')
  expect(brokersOf({}, { KAVKA_PROFILE: 'test' })).toBe('test:9092')
  expect(brokersOf({}, { KAVKA_BROKERS: 'other:9092' })).toBe('other:9092')
  expect(brokersOf({ profile: 'test' }, { KAVKA_BROKERS: 'other:9092' })).toBe('test:9092')
  expect(brokersOf({ brokers: 'mine:1' }, { KAVKA_BROKERS: 'other:9092' })).toBe('mine:1')
  expect(clientPropertiesOf({ property: ['request.timeout.ms=7'] }, environment)['request.timeout.ms']).toBe('7')
  expect(() => brokersOf({ profile: 'lvie' })).toThrow('profile lvie does not exist; available profiles: live, test')
  expect(readProfiles(profilesFile(environment)).current).toBe('live')
})

test("a profile reads its properties file for each command, below the profile's own address and properties", () => {
  const commandConfig = join(home, 'admin.properties')
  const live = { brokers: 'live:9092', properties: { 'request.timeout.ms': '5' }, commandConfig }
  writeProfiles({ version: 1, current: 'live', profiles: { live } }, profilesFile(environment))
  expect(() => clientPropertiesOf({}, environment)).toThrow(commandConfig)
  writeFileSync(commandConfig, 'bootstrap.servers=file:9092\nrequest.timeout.ms=9\nsecurity.protocol=SASL_SSL\n')
  expect(clientPropertiesOf({}, environment)).toMatchObject({
    'bootstrap.servers': 'live:9092',
    'request.timeout.ms': '5',
    'security.protocol': 'SASL_SSL',
  })
})

test('warns once about a misspelled setting', () => {
  const write = jest.spyOn(process.stderr, 'write').mockImplementation(() => true)
  const options = { property: ['linger.sm=1', 'sasl.mechanisms=PLAIN'] }
  const empty = { XDG_CONFIG_HOME: join(home, 'empty') }
  clientPropertiesOf(options, empty)
  clientPropertiesOf(options, empty)
  const lines = write.mock.calls.map(([line]) => line)
  write.mockRestore()
  expect(lines).toEqual(['kavka: warning: Ignoring the unknown client setting linger.sm. Did you mean linger.ms?\n'])
})
