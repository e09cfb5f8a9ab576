/**
 * Tests third-party clients against a cluster secured with `kavka secure`: every SASL mechanism, ACLs and quotas,
 * including during certificate renewal and broker kills.
 */
import type { ProcessCluster } from '../../support/process/process-cluster.ts'
import { secureCluster, securedMetricsOf } from '../../support/process/secure-cluster.ts'
import { eventually } from '../../support/process/eventually.ts'
import { freshName, same } from '../check.ts'
import type { CompatCheck, CompatSuite } from '../check.ts'
import { ensureDebianPackages } from '../debian.ts'
import { clients, DEBIAN_PYTHON, FOREIGN_TOPIC, franzGoProgram } from './client-session.ts'
import { SecuredCluster, MECHANISMS } from './secured-cluster.ts'
import type { Mechanism, User } from './secured-cluster.ts'

const users: readonly User[] = Object.keys(clients).map((name) => ({ name, password: `secret-of-${name}-7d1f` }))

export const securedSuite: CompatSuite = {
  name: 'a secured cluster',
  pace: 'long',
  install: () => {
    ensureDebianPackages(['python3-kafka'], [DEBIAN_PYTHON, '-c', 'import kafka'])
    franzGoProgram.build()
    return Promise.resolve()
  },
  checks: [
    {
      name: 'every client authenticates with each mechanism and can do only what its ACLs allow',
      run: () => withUsers(eachMechanism),
    },
    { name: 'a delegation token authenticates until it is revoked', run: () => withUsers(delegationToken) },
    {
      name: 'quotas hold and nothing is lost while certificates are renewed and brokers are killed',
      run: () => withUsers(renewAndKill),
    },
  ] satisfies readonly CompatCheck[],
}

function withUsers(test: (closed: SecuredCluster) => Promise<void>): Promise<void> {
  return SecuredCluster.use(users, async (closed) => {
    await closed.tool('kafka-topics', ['--create', '--topic', FOREIGN_TOPIC])
    await test(closed)
  })
}

async function eachMechanism(closed: SecuredCluster): Promise<void> {
  for (const mechanism of MECHANISMS)
    for (const user of users) await clients[user.name]!(closed, { user, mechanism, records: 10, recordBytes: 10 })
}

async function delegationToken(closed: SecuredCluster): Promise<void> {
  const [user] = users
  const own = closed.settingsFile('own', loginWith(user!.name, user!.password))
  const made = await closed.tool('kafka-delegation-tokens', ['--create', '--max-life-time-period', '-1'], {
    settings: own,
  })
  const row = made.split('\n').find((line) => line.includes(`User:${user!.name}`)) ?? ''
  const [tokenId = '', hmac = ''] = row.trim().split(/\s+/)
  const lent = closed.settingsFile('lent', loginWith(tokenId, hmac, ' tokenauth="true"'))
  const topic = freshName(user!.name)
  await closed.tool('kafka-topics', ['--create', '--topic', topic], { settings: lent })
  await closed.tool('kafka-delegation-tokens', ['--renew', '--hmac', hmac, '--renew-time-period', '-1'], {
    settings: own,
  })
  await closed.tool('kafka-delegation-tokens', ['--expire', '--hmac', hmac, '--expiry-time-period', '-1'], {
    settings: own,
  })
  await eventually(async () => (await closed.attempt('kafka-topics', ['--list'], { settings: lent })).exitCode !== 0, {
    what: 'the token is refused',
    withinMs: 60_000,
  })
}

function loginWith(name: string, password: string, more = ''): readonly string[] {
  const module = 'org.apache.kafka.common.security.scram.ScramLoginModule'
  return [
    'sasl.mechanism=SCRAM-SHA-512',
    `sasl.jaas.config=${module} required username="${name}" password="${password}"${more};`,
  ]
}

const BYTES_PER_SECOND = 20_000
const RECORDS = { records: 60, recordBytes: 10_000 }

async function renewAndKill(closed: SecuredCluster): Promise<void> {
  const { cluster } = closed
  await closed.tool('kafka-configs', [
    '--alter',
    '--entity-type',
    'users',
    '--entity-default',
    '--add-config',
    `producer_byte_rate=${BYTES_PER_SECOND}`,
  ])
  const throttled = new Set<string>()
  const ending = new AbortController()
  const watching = watchThrottled(cluster, throttled, ending.signal)
  const mechanismOf = (index: number): Mechanism => MECHANISMS[index % MECHANISMS.length]!
  const sessions = Promise.all(
    users.map((user, index) => clients[user.name]!(closed, { user, mechanism: mechanismOf(index), ...RECORDS })),
  )
  try {
    await Promise.all([sessions, renewAndKillEach(cluster)])
  } finally {
    ending.abort()
    await watching
  }
  same([...throttled].toSorted(), users.map(({ name }) => name).toSorted(), 'users who were throttled')
}

async function renewAndKillEach(cluster: ProcessCluster): Promise<void> {
  secureCluster(cluster)
  await eventually(() => cluster.nodes.every((node) => /Reloaded TLS certificates/.test(node.log())), {
    what: 'nodes reload the new certificates',
    withinMs: 60_000,
  })
  for (const killed of cluster.nodes) {
    await killed.signal('SIGKILL')
    killed.launch()
    await killed.serving(60_000)
    // Wait until no partition is under-replicated before killing the next node.
    const ready = (): Promise<boolean> =>
      fetch(`${cluster.httpAddress(killed.nodeId)}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      )
    await eventually(ready, { what: `node ${killed.nodeId} has caught up`, withinMs: 60_000 })
  }
}

/** Adds the users that broker metrics report as throttled to `throttled`. */
async function watchThrottled(cluster: ProcessCluster, throttled: Set<string>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    for (const { nodeId } of cluster.nodes) {
      const text = await securedMetricsOf(cluster, nodeId).catch(() => '')
      for (const [, user, ms] of text.matchAll(/^kafka_server_produce_throttle_time\{user="([^"]*)".*\} (\S+)$/gm))
        if (Number(ms) > 0) throttled.add(user!)
    }
    await new Promise((resolve) => setTimeout(resolve, 500))
  }
}
