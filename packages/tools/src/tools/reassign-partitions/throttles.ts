import { alterConfigs } from '@kavka/client'
import type { ConfigChange, ConfigResource, KafkaClient, Reassignment } from '@kavka/client'
import { ConfigResourceType, topicPartitionName } from '@kavka/protocol'
import type { Terminal } from '../../tool.ts'
import type { PartitionReplicas } from './partition.ts'

const LEADER_RATE = 'leader.replication.throttled.rate'
const FOLLOWER_RATE = 'follower.replication.throttled.rate'
const DIRECTORY_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second'
const LEADER_REPLICAS = 'leader.replication.throttled.replicas'
const FOLLOWER_REPLICAS = 'follower.replication.throttled.replicas'

/** Removes the reassignment throttles from all brokers and from the topics. */
export async function clearThrottles(
  client: KafkaClient,
  partitions: readonly PartitionReplicas[],
  terminal: Terminal,
): Promise<void> {
  const known = (await client.refresh([])).brokers.map(({ nodeId }) => nodeId as number)
  const brokers = [...new Set([...known, ...partitions.flatMap(({ replicas }) => replicas)])].toSorted((a, b) => a - b)
  terminal.out(`Clearing broker-level throttles on broker${brokers.length === 1 ? '' : 's'} ${brokers.join(',')}\n`)
  for (const broker of await liveOf(client, brokers, terminal))
    await alterConfigs(client, ofBroker(broker), deleted(LEADER_RATE, FOLLOWER_RATE, DIRECTORY_RATE))
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  terminal.out(`Clearing topic-level throttles on topic${topics.length === 1 ? '' : 's'} ${topics.join(',')}\n`)
  for (const topic of topics)
    await alterConfigs(
      client,
      { type: ConfigResourceType.TOPIC, name: topic },
      deleted(LEADER_REPLICAS, FOLLOWER_REPLICAS),
    )
}

/** A partition's original replicas and the replicas being added. */
interface Move {
  readonly topic: string
  readonly partition: number
  readonly sources: readonly number[]
  readonly destinations: readonly number[]
}

/** Throttles inter-broker replication for the proposed and ongoing reassignments. */
export async function throttleReassignment(
  client: KafkaClient,
  {
    ongoing,
    proposed,
    current,
    bytesPerSecond,
  }: {
    readonly ongoing: ReadonlyMap<string, Reassignment>
    readonly proposed: readonly PartitionReplicas[]
    readonly current: readonly PartitionReplicas[]
    readonly bytesPerSecond: number
  },
  terminal: Terminal,
): Promise<void> {
  const moves = new Map(
    [...ongoing].map(([name, { topic, partition, replicas, adding }]): [string, Move] => [
      name,
      { topic, partition, sources: replicas.filter((id) => !adding.includes(id)), destinations: adding },
    ]),
  )
  const replicasOf = new Map(current.map((one) => [topicPartitionName(one), one.replicas]))
  for (const one of proposed) {
    const name = topicPartitionName(one)
    const sources = moves.get(name)?.sources ?? replicasOf.get(name)!
    moves.set(name, {
      topic: one.topic,
      partition: one.partition,
      sources,
      destinations: one.replicas.filter((id) => !sources.includes(id)),
    })
  }
  for (const [topic, ofTopic] of Map.groupBy(moves.values(), (move) => move.topic)) {
    const list = (side: 'sources' | 'destinations') =>
      ofTopic
        .flatMap((move) => move[side].map((id) => `${move.partition}:${id}`))
        .toSorted()
        .join(',')
    await alterConfigs(client, { type: ConfigResourceType.TOPIC, name: topic }, [
      [LEADER_REPLICAS, list('sources')],
      [FOLLOWER_REPLICAS, list('destinations')],
    ])
  }
  const brokers = new Set([...moves.values()].flatMap(({ sources, destinations }) => [...sources, ...destinations]))
  const rates = [LEADER_RATE, FOLLOWER_RATE].map((key) => [key, String(bytesPerSecond)] as const)
  for (const broker of await liveOf(client, brokers, terminal)) await alterConfigs(client, ofBroker(broker), rates)
  terminal.out(`The inter-broker throttle limit was set to ${bytesPerSecond} B/s\n`)
}

/** Throttles disk I/O for moves between log directories. */
export async function throttleDirectoryMoves(
  client: KafkaClient,
  brokers: ReadonlySet<number>,
  bytesPerSecond: number,
  terminal: Terminal,
): Promise<void> {
  for (const broker of await liveOf(client, brokers, terminal))
    await alterConfigs(client, ofBroker(broker), [[DIRECTORY_RATE, String(bytesPerSecond)]])
  terminal.out(`The replica-alter-dir throttle limit was set to ${bytesPerSecond} B/s\n`)
}

/**
 * Returns the running brokers. A broker's settings can be changed only through that broker. A broker that is down must
 * not block a reassignment that moves replicas off that broker.
 */
async function liveOf(client: KafkaClient, brokers: Iterable<number>, terminal: Terminal): Promise<number[]> {
  const live = new Set((await client.refresh([])).brokers.map(({ nodeId }) => nodeId as number))
  for (const broker of brokers)
    if (!live.has(broker))
      terminal.err(`Broker ${broker} is down or unknown, so its throttle rates were not changed.\n`)
  return [...brokers].filter((broker) => live.has(broker))
}

function ofBroker(broker: number): ConfigResource {
  return { type: ConfigResourceType.BROKER, name: String(broker) }
}

function deleted(...keys: readonly string[]): ConfigChange[] {
  return keys.map((key) => [key, null])
}
