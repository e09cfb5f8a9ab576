/** Which user a command runs as, and on which cluster, while an administrator's profile is current. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loginOptionsOf } from '@kavka/client'
import type { ClientOptions } from './client-options.ts'
import { clientPropertiesOf } from './client-properties.ts'
import { profilesFile, readProfilesIfAny, writeProfiles } from './profiles.ts'
import type { Environment } from './property-sources.ts'

const home = mkdtempSync(join(tmpdir(), 'kavka-sources-'))
const SCRAM = ['security.protocol=SASL_SSL', 'sasl.mechanism=SCRAM-SHA-512']
const ALICE = ['sasl.username=alice', String.raw`sasl.password=a\b`]

function saved(name: string, ...lines: readonly string[]): string {
  writeFileSync(join(home, name), lines.join('\n'))
  return join(home, name)
}

const admin = saved('admin', ...SCRAM, 'sasl.jaas.config=ScramLoginModule required username="admin" password="his";')
const alice = saved('alice', ...ALICE)
const elsewhere = saved('elsewhere', 'bootstrap.servers=other:1', ...SCRAM, ...ALICE)
const open = saved('open', 'bootstrap.servers=other:1')
const live = { brokers: 'live:9092,127.0.0.1:1', properties: {}, commandConfig: admin }
writeProfiles({ version: 1, current: 'live', profiles: { live } }, profilesFile({ XDG_CONFIG_HOME: home }))

const write = jest.spyOn(process.stderr, 'write').mockImplementation(() => true)
afterAll(() => {
  write.mockRestore()
  rmSync(home, { recursive: true })
})

function loginOf(options: ClientOptions, environment: Environment = {}): string {
  const properties = clientPropertiesOf(options, { XDG_CONFIG_HOME: home, ...environment })
  const login = [...loginOptionsOf(properties['sasl.jaas.config'] as string | undefined).values()].join(':')
  return `${login}@${properties['bootstrap.servers']}`
}

test.each<[ClientOptions, Environment, string]>([
  [{}, {}, `admin:his@${live.brokers}`],
  [{ brokers: 'LIVE' }, {}, 'admin:his@LIVE:9092'],
  [{}, { KAVKA_BROKERS: 'localhost:1' }, 'admin:his@localhost:1'],
  [{ profile: 'live', brokers: 'other:1' }, {}, 'admin:his@other:1'],
  [{ commandConfig: alice }, {}, `alice:a\\b@${live.brokers}`],
  [{ property: ALICE }, {}, `alice:a\\b@${live.brokers}`],
  [{ commandConfig: elsewhere }, {}, 'alice:a\\b@other:1'],
  [{ commandConfig: elsewhere, brokers: 'third:1' }, { KAVKA_BROKERS: 'live' }, 'alice:a\\b@third:1'],
  [{ brokers: 'other:1' }, {}, '@other:1'],
  [{ brokers: 'live,other:1' }, {}, '@live:9092,other:1'],
  [{ brokers: 'live:1' }, { KAVKA_PROFILE: 'live' }, '@live:1'],
  [{}, { KAVKA_BROKERS: 'other:1' }, '@other:1'],
  [{ commandConfig: open }, {}, '@other:1'],
  [{ property: ['metadata.broker.list=other:1'] }, {}, '@other:1'],
])('the user and the cluster of case %#', (options, environment, expected) => {
  expect(loginOf(options, environment)).toBe(expected)
})

test.each<[ClientOptions, Environment, string]>([
  [{ property: ['sasl.username=alice'] }, {}, 'needs sasl.password'],
  [{ property: ['sasl.user=alice'] }, {}, 'sasl.user is not a supported setting'],
  [{ commandConfig: elsewhere }, { KAVKA_BROKERS: 'live' }, 'is for other:1, but KAVKA_BROKERS names live'],
  [{ commandConfig: open, profile: 'live' }, {}, 'is for other:1, but profile live names live:9092'],
])('an ambiguous command is an error, case %#', (options, environment, error) => {
  expect(() => loginOf(options, environment)).toThrow(error)
})

test('a command says that it does not use the current profile', () => {
  loginOf({ brokers: 'new:1' })
  expect(write).toHaveBeenLastCalledWith(expect.stringContaining('To use it for new:1, add --profile live.'))
})

test('a user without a home directory has no profiles, unless the command names one', () => {
  const noHome = (): string => {
    throw new Error('ENOENT: uv_os_homedir')
  }
  expect(readProfilesIfAny({}, noHome).current).toBeNull()
  expect(() => profilesFile({}, noHome)).toThrow('set HOME or XDG_CONFIG_HOME')
  const inaccessible = { XDG_CONFIG_HOME: open }
  expect(clientPropertiesOf({ brokers: 'a:1' }, inaccessible)['bootstrap.servers']).toBe('a:1')
  expect(() => clientPropertiesOf({ profile: 'live' }, inaccessible)).toThrow('cannot read the profiles')
})
