/** The configuration of simulated nodes, written as ordinary Kafka properties. */
import { layoutOf, loadBrokerConfig } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'
import { canarySecrets } from '@kavka/testkit'
import type { MetadataImage } from '@kavka/controller'
import { GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { COPY_PREFIX, KEYED_TOPIC } from '../backup/backup-load.ts'
import { LINKED_TOPICS } from '../link/link-load.ts'
import type { SwarmOptions } from '../swarm.ts'
import { BALANCES_TOPIC } from '../transactions/transactional-load.ts'

export const CLUSTER_ID = '4L6g3nShT-eMCtK--X86sw'

/** Returns a node's settings, which are the same for all its incarnations. */
export function configurationOf(id: NodeId, voterIds: readonly NodeId[], swarm: SwarmOptions): NodeSettings {
  const settings = settingsOf(id, propertiesOf(id, voterIds, swarm))
  const { config } = settings
  const { snapshotAfterBytes, logRetainedBytes, segmentBytes, offsetsRetentionMs } = swarm
  // These values are below the allowed minimums, so that segments roll and offsets expire within seconds.
  const lively = {
    ...config,
    metadataLogMaxRecordBytesBetweenSnapshots: snapshotAfterBytes,
    logSegmentBytes: segmentBytes,
    logIndexIntervalBytes: indexIntervalBytesOf(swarm),
    offsetsRetentionMinutes: offsetsRetentionMs === null ? config.offsetsRetentionMinutes : offsetsRetentionMs / 60_000,
    // The controllers may be down for any length of time.
    initialBrokerRegistrationTimeoutMs: 10 ** 9,
    // The default is longer than most runs.
    kavkaAddressChangeDelayMs: 6_000,
    queuedMaxRequestBytes: swarm.memoryPoolBytes ?? config.queuedMaxRequestBytes,
    kavkaQueuedMaxResponseBytes: swarm.memoryPoolBytes ?? config.kavkaQueuedMaxResponseBytes,
    ...(swarm.shareGroup === null ? {} : livelyShareGroups),
  }
  const { journalFileBytes: fileBytes } = swarm.disk
  const eighth = fileBytes / 8
  // Each slow sync lowers the limits, so that logs often switch between the journal and their own syncs.
  const slowDisk = {
    syncMs: 4,
    excessMs: 0,
    writeBytesMax: 2 * eighth,
    backlogBytes: eighth,
    backloggedWriteBytesMax: eighth,
  }
  const journal = { fileBytes, filesMax: 8, writeBytesMax: fileBytes / 2, slowDisk }
  return { ...settings, config: lively, quorum: { logRetainedBytes }, journal }
}

export function settingsOf(id: NodeId, properties: ReadonlyMap<string, string>): NodeSettings {
  const loaded = loadBrokerConfig(properties)
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  const { config, explicit } = loaded.value
  const layout = layoutOf(config, `node-${id}`)
  if (!layout.ok) throw new Error(JSON.stringify(layout.error))
  return { config, explicit, layout: layout.value, clusterId: CLUSTER_ID, overwritesReleasedMemory: true }
}

const livelyShareGroups = {
  groupShareSessionTimeoutMs: 3_000,
  groupShareMinSessionTimeoutMs: 3_000,
  groupShareHeartbeatIntervalMs: 300,
  groupShareMinHeartbeatIntervalMs: 300,
  groupShareAssignmentIntervalMs: 200,
  groupShareInitializeRetryIntervalMs: 1_000,
  groupShareRecordLockDurationMs: 1_000,
  shareCoordinatorSnapshotUpdateRecordsPerSnapshot: 5,
}

const DENSE_INDEX_INTERVAL_BYTES = 100

/** Returns an interval small enough that even the smallest segments have index entries. */
export function indexIntervalBytesOf({ segmentBytes, denseIndexes }: SwarmOptions): number {
  return denseIndexes ? DENSE_INDEX_INTERVAL_BYTES : Math.max(DENSE_INDEX_INTERVAL_BYTES, segmentBytes >> 3)
}

/** Returns a topic's `min.insync.replicas` in the given metadata image. */
export function minIsrOf(image: MetadataImage, topic: string, swarm: SwarmOptions): number {
  const own =
    image.configs.get(`2:${topic}`)?.get('min.insync.replicas') ?? image.configs.get('4:')?.get('min.insync.replicas')
  return own === undefined ? swarm.minIsr : Number(own)
}

/** `file.delete.delay.ms`: Kafka's default is longer than most runs. */
export function fileDeleteDelayMsOf({ passing }: SwarmOptions): number {
  return passing?.fileDeleteDelayMs ?? 60_000
}

const compactedTopics: ReadonlySet<string> = new Set([
  GROUP_METADATA_TOPIC,
  TRANSACTION_STATE_TOPIC,
  BALANCES_TOPIC,
  KEYED_TOPIC,
])

/** Returns true if the topic's replicas compact independently, or if a restore may have filled it with such a log. */
export function isCleanedTopic(topic: string, { cleansCoordinators, link }: SwarmOptions): boolean {
  // A link leaves gaps and rewinds committed records, so its topics have a model of their own.
  if (link !== null && LINKED_TOPICS.includes(topic)) return true
  return cleansCoordinators && (compactedTopics.has(topic) || topic.startsWith(COPY_PREFIX))
}

function propertiesOf(id: NodeId, voterIds: readonly NodeId[], swarm: SwarmOptions): ReadonlyMap<string, string> {
  const isVoter = voterIds.includes(id)
  const isController = isVoter || swarm.changesVoters
  const quorum: [string, string][] =
    isVoter || !isController
      ? [['controller.quorum.voters', voterIds.map((voter) => `${voter}@node-${voter}:9093`).join(',')]]
      : []
  if (swarm.changesVoters) {
    const others = Array.from({ length: swarm.nodeCount }, (_, index) => index + 1).filter((other) => other !== id)
    quorum.push(
      ['controller.quorum.bootstrap.servers', others.map((other) => `node-${other}:9093`).join(',')],
      ['controller.quorum.auto.join.enable', String(id % 2 === 1)],
    )
  }
  const listeners = `PLAINTEXT://node-${id}:9092${isController ? `,CONTROLLER://node-${id}:9093` : ''}`
  return new Map([
    ['process.roles', isController ? 'broker,controller' : 'broker'],
    ['node.id', String(id)],
    ...quorum,
    ['listeners', listeners],
    ['advertised.listeners', `PLAINTEXT://node-${id}:9092`],
    ['controller.listener.names', 'CONTROLLER'],
    ...Object.entries(canarySecrets),
    ['listener.security.protocol.map', 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT'],
    ['log.dirs', '/data'],
    ['metadata.log.dir', '/metadata'],
    ['broker.session.timeout.ms', String(swarm.sessionTimeoutMs)],
    ['broker.heartbeat.interval.ms', String(Math.min(2_000, (swarm.sessionTimeoutMs / 3) | 0))],
    ['kavka.silent.host.detection', swarm.detectsSilentHosts ? 'auto' : 'off'],
    ['replica.lag.time.max.ms', String(swarm.replicaLagMsMax)],
    ['min.insync.replicas', String(swarm.minIsr)],
    // Simulated clock jumps exceed the default limit of one hour for future timestamps.
    ['log.message.timestamp.after.max.ms', '9223372036854775807'],
    ['log.flush.interval.messages', swarm.durability === 'synced' ? '1' : '9223372036854775807'],
    ['log.flush.offset.checkpoint.interval.ms', String(swarm.passing?.checkpointEveryMs ?? 3_000)],
    ['replica.high.watermark.checkpoint.interval.ms', '2000'],
    ['group.initial.rebalance.delay.ms', '200'],
    ['group.min.session.timeout.ms', '1000'],
    ['group.consumer.session.timeout.ms', '3000'],
    ['group.consumer.min.session.timeout.ms', '3000'],
    ['group.consumer.heartbeat.interval.ms', '300'],
    ['group.consumer.min.heartbeat.interval.ms', '300'],
    ['group.consumer.assignment.interval.ms', '200'],
    ['group.streams.session.timeout.ms', '3000'],
    ['group.streams.min.session.timeout.ms', '3000'],
    ['group.streams.heartbeat.interval.ms', '300'],
    ['group.streams.min.heartbeat.interval.ms', '300'],
    ['group.streams.assignment.interval.ms', '200'],
    ['group.streams.initial.rebalance.delay.ms', '200'],
    ['group.streams.num.standby.replicas', '1'],
    ['offsets.topic.num.partitions', '2'],
    ['offsets.retention.check.interval.ms', swarm.offsetsRetentionMs === null ? '600000' : '700'],
    ['log.cleaner.enable', String(swarm.cleansCoordinators)],
    ['log.cleaner.backoff.ms', '300'],
    ['log.cleaner.min.cleanable.ratio', '0.1'],
    // Shorter than most outages, to check that a returning replica still gets every tombstone and marker.
    ['log.cleaner.delete.retention.ms', '1000'],
    ...(swarm.trashRetentionMs === null
      ? []
      : [['kavka.topic.trash.retention.ms', String(swarm.trashRetentionMs)] as const]),
    ['log.segment.delete.delay.ms', String(fileDeleteDelayMsOf(swarm))],
    ['kavka.tail.cache.bytes', String(swarm.disk.tailCacheBytes)],
    ['log.retention.ms', String(swarm.tempo.retentionMs ?? -1)],
    ['log.retention.check.interval.ms', swarm.tempo.retentionMs === null ? '300000' : '5000'],
    ...Object.entries(swarm.tiering?.properties ?? {}),
  ])
}
