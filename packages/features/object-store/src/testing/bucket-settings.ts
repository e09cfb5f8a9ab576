import type { LookupFunction } from 'node:net'
import { bucketSettingsOf, describeConfigError, loadBrokerConfig, systemRandom, systemScheduler } from '@kavka/kernel'
import type { BucketSettings } from '@kavka/kernel'
import type { StoreDependencies } from '../open-object-store.ts'

export const TEST_KEYS = {
  'kavka.bucket.access.key.id': 'kavkatest-key-id',
  'kavka.bucket.secret.access.key': 'kavkatest-secret',
} as const

/** Parses `kavka.bucket.*` properties as a node does. */
export function bucketSettings(properties: Readonly<Record<string, string>>): BucketSettings {
  const loaded = loadBrokerConfig(new Map(Object.entries(properties)))
  if (!loaded.ok) throw new Error(loaded.error.map(describeConfigError).join('\n'))
  return bucketSettingsOf(loaded.value.config)!
}

/** Names under `.invalid` do not exist, and all others are this host, so a test never queries DNS. */
const lookup: LookupFunction = (name, { all }, done) =>
  queueMicrotask(() => {
    if (name.endsWith('.invalid')) done(Object.assign(new Error(name), { code: 'ENOTFOUND' }), '')
    else if (all === true) done(null, [{ address: '127.0.0.1', family: 4 }])
    else done(null, '127.0.0.1', 4)
  })

export const onLoopback: StoreDependencies = { scheduler: systemScheduler, random: systemRandom, lookup }
