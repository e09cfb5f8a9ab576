/**
 * Keeps the brokers of one Compose file for ZooKeeper from becoming separate clusters, between which clients would
 * split their records. Their settings look like those of a single broker, and ZooKeeper is all that they share. So the
 * first new node records itself there, and the others do not start.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { addressText, isLoopbackHost, parseListener, resolveHost } from '@kavka/kernel'
import { UsageError } from '../usage-error.ts'
import { hasRun } from './advertised-host.ts'
import type { LoadedNodeSettings } from './node-settings.ts'
import { ZooKeeperError, ZooKeeperSession } from './zookeeper-session.ts'

/** Kafka's default for `zookeeper.connection.timeout.ms`. ZooKeeper starts at the same time as the brokers. */
const WAIT_MS = 18_000
const ATTEMPT_MS = 3_000
const BACKOFF_MS = 250
const DEFAULT_PORT = 2181
const REMEDY =
  "give all brokers distinct values of KAFKA_NODE_ID and the same KAFKA_CONTROLLER_QUORUM_VOTERS, as in deploy/compose.yaml. For a cluster of one broker, remove zookeeper.connect. See 'Compose files with ZooKeeper' in docs/start/containers.md"

interface Broker {
  readonly id: number
  readonly host: string
  /** All advertised addresses. */
  readonly addresses: string
}

/** Throws a UsageError if another broker has the claim. Adds a warning if ZooKeeper cannot tell. */
export async function withZooKeeperClaim(
  settings: LoadedNodeSettings,
  resolves = async (host: string): Promise<boolean> => (await resolveHost(host)).ok,
): Promise<LoadedNodeSettings> {
  const { standaloneZooKeeper: connect, config, layout } = settings
  if (connect === undefined || hasRun(settings)) return settings
  const listeners = layout.listeners.filter(({ role }) => role === 'broker')
  const self: Broker = {
    id: config.nodeId,
    host: listeners.find(({ name }) => name === layout.interBrokerListener)?.advertisedHost ?? '',
    addresses: listeners.map((one) => addressText({ host: one.advertisedHost, port: one.advertisedPort })).join(','),
  }
  let other: Broker | null
  try {
    other = await claimAtAnyServer(connect, self, resolves)
  } catch (error) {
    const warning = `Cannot check whether other brokers use zookeeper.connect=${connect}: ${(error as Error).message}. Each of them would form a separate cluster. To form one cluster, ${REMEDY}`
    return { ...settings, warnings: [...settings.warnings, warning] }
  }
  if (other === null) return settings
  throw new UsageError(
    `kavka: broker ${other.id} at ${other.addresses} also uses zookeeper.connect=${connect}. Kavka does not form clusters through ZooKeeper, so this node would be a separate cluster. To form one cluster, ${REMEDY}`,
  )
}

async function claimAtAnyServer(
  connect: string,
  self: Broker,
  resolves: (host: string) => Promise<boolean>,
): Promise<Broker | null> {
  const [list = '', ...chroot] = connect.split('/')
  // The chroot need not exist, so it becomes part of the name.
  const path = ['/kavka-standalone', ...chroot.filter((part) => part !== '')].join(':')
  const servers = list.split(',').flatMap((text) => {
    const parsed = parseListener(`ZK://${text.trim()}${/:\d+\s*$/.test(text) ? '' : `:${DEFAULT_PORT}`}`)
    return parsed.ok ? [parsed.value] : []
  })
  const deadline = AbortSignal.timeout(WAIT_MS)
  for (;;) {
    let cause: unknown = new Error('no ZooKeeper host name resolves')
    let mayBeStarting = false
    for (const { host, port } of servers) {
      if (!(await resolves(host))) continue
      try {
        using session = new ZooKeeperSession(host, port, AbortSignal.timeout(ATTEMPT_MS))
        await session.open()
        return await claim(session, path, self, resolves)
      } catch (error) {
        cause = error
        mayBeStarting ||= !(error instanceof ZooKeeperError) && !isLoopbackHost(host)
      }
    }
    if (!mayBeStarting || deadline.aborted) throw cause
    await sleep(BACKOFF_MS)
  }
}

/** Returns the other broker that has the claim, or null if this one has it. */
async function claim(
  session: ZooKeeperSession,
  path: string,
  self: Broker,
  resolves: (host: string) => Promise<boolean>,
): Promise<Broker | null> {
  const text = JSON.stringify(self)
  if (await session.create(path, text)) return null
  for (;;) {
    const { data, version } = await session.read(path)
    if (data === text) return null
    const owner = JSON.parse(data) as Broker
    // A recreated container has the ID of its predecessor, whose host name is gone.
    if (owner.id !== self.id || (await resolves(owner.host))) return owner
    if (await session.replace(path, text, version)) return null
  }
}
