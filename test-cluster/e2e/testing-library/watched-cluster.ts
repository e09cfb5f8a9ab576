/**
 * `startCluster` for the project's own tests. Its nodes have canary secrets, and the test file fails if one appears in
 * their output.
 */
import { startCluster } from '@kavka/kavka/testing'
import type { Cluster, ClusterOptions } from '@kavka/kavka/testing'
import { silentLogger } from '@kavka/kernel'
import { canarySecrets, secretsIn, SecretWatch } from '@kavka/testkit'

const told = new Set<string>()
const watch = new SecretWatch((what) => told.add(what))
watch.learn(secretsIn(new Map(Object.entries(canarySecrets))))

/** Also watch the silent logger, which in-process nodes use when logging is off. */
const original = { ...silentLogger, child: (() => original) as unknown as typeof silentLogger.child }
const { child } = silentLogger
Object.assign(silentLogger, watch.watched(original))

afterAll(() => {
  Object.assign(silentLogger, original, { child })
  expect([...told]).toEqual([])
})

export function startWatchedCluster(options: ClusterOptions = {}): Promise<Cluster> {
  return startCluster({ ...options, properties: { ...canarySecrets, ...options.properties } })
}
