import type { ClusterOptions } from '../testing.ts'
import { ANONYMOUS_CONSOLE } from '../node/local-console.ts'

const CLUSTER_ID = 'kavka-cluster-in-tests'
const VOTERS_MAX = 3
/** The disk is in memory, so fsync has no benefit. */
const NEVER = '9223372036854775807'
/**
 * If kafka-python is the group leader and has no topic metadata yet, it can keep an empty assignment forever. With a
 * manual clock the delay is 0, because a longer delay would never expire.
 */
const FIRST_JOIN_MS = '100'

/** Standard Kafka settings for a small cluster. */
export function memberProperties(
  id: number,
  port: number,
  { nodes = 1, clock, properties = {}, console: hasConsole = false }: ClusterOptions,
): ReadonlyMap<string, string> {
  const voters = Array.from({ length: Math.min(nodes, VOTERS_MAX) }, (_, index) => index + 1)
  const replicas = String(Math.min(nodes, VOTERS_MAX))
  const isController = voters.includes(id)
  return new Map([
    ['process.roles', isController ? 'broker,controller' : 'broker'],
    ['node.id', String(id)],
    ['kavka.cluster.id', CLUSTER_ID],
    ['controller.quorum.voters', voters.map((voter) => `${voter}@127.0.0.1:${voter}`).join()],
    ['listeners', `PLAINTEXT://127.0.0.1:${port}${isController ? `,CONTROLLER://127.0.0.1:${id}` : ''}`],
    ['controller.listener.names', 'CONTROLLER'],
    ['kavka.http.port', '0'],
    // Tests choose with `broker.session.timeout.ms` how long an isolated node stays in the cluster.
    ['kavka.silent.host.detection', 'off'],
    ['log.dirs', '/data'],
    // Every URL leads to the cluster's in-memory bucket.
    ['kavka.bucket.url', '/bucket'],
    ['log.flush.interval.messages', NEVER],
    ['default.replication.factor', replicas],
    ['offsets.topic.replication.factor', replicas],
    ['offsets.topic.num.partitions', '1'],
    ['transaction.state.log.replication.factor', replicas],
    ['transaction.state.log.num.partitions', '1'],
    ['transaction.state.log.min.isr', '1'],
    ['group.initial.rebalance.delay.ms', clock === 'manual' ? '0' : FIRST_JOIN_MS],
    ...(hasConsole ? ANONYMOUS_CONSOLE : []),
    ...Object.entries(properties).map(([key, value]) => [key, String(value)] as const),
  ])
}
