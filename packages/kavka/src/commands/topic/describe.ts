import type { KafkaClient, TopicView } from '@kavka/client'
import { counted, existingTopics, logBounds, numbered } from '@kavka/operations'
import { ConfigResourceType } from '@kavka/protocol'
import type { Command } from 'commander'
import { paragraphs, section, table, tableSection } from '../../output/table.ts'
import { watchableCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { warnOnce } from '../../session/warn-once.ts'
import { formatSize } from '../../units.ts'
import { describedConfigs } from '../config/described-configs.ts'
import { logDirsOf } from '../log-dirs.ts'
import { remoteSizes } from './tier-sizes.ts'

interface PartitionRow {
  readonly partition: number
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly inSync: readonly number[]
  /** The log start and end offsets; null if the leader did not respond. */
  readonly start: number | null
  readonly end: number | null
  /** The size of the leader's replica; null if the leader did not respond or denied the request. */
  readonly sizeBytes: number | null
  /** The size in the bucket. Only tiered topics have it. */
  readonly remoteBytes?: number
}

export function addDescribeTopicCommand(topic: Command): void {
  watchableCommand(
    topic,
    'describe <topics...>',
    'show the partitions, leaders, offsets, sizes and non-default settings of topics',
  ).action((names: readonly string[], options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const described = await Promise.all((await existingTopics(client, names)).map((view) => describe(client, view)))
      warnOfUnknownOffsets(described.flatMap(({ partitions }) => partitions))
      return { json: described, text: described.map(textOf).join('\n') }
    }),
  )
}

function warnOfUnknownOffsets(partitions: readonly PartitionRow[]): void {
  const unknown = partitions.filter(({ start, end }) => start === null || end === null)
  const silent = [...new Set(unknown.flatMap(({ leader }) => leader ?? []))].toSorted((a, b) => a - b)
  const offline = unknown.filter(({ leader }) => leader === null).length
  if (silent.length > 0)
    warnOnce(`${numbered('broker', silent)} did not respond, so some offsets and sizes are unknown`)
  if (offline > 0) warnOnce(`the offsets and sizes of ${counted(offline, 'offline partition')} are unknown`)
}

type Described = Awaited<ReturnType<typeof describe>>

async function describe(client: KafkaClient, view: TopicView) {
  const changed = (await describedConfigs(client, ConfigResourceType.TOPIC, view.name)).filter(
    ({ isDefault }) => !isDefault,
  )
  const wanted = view.partitions.map(({ partition }) => ({ topic: view.name, partition }))
  const [bounds, sizes, tiers] = await Promise.all([
    logBounds(client, wanted, { timeoutMs: 5_000 }),
    leaderSizes(client, view),
    remoteSizes(client, view.name),
  ])
  const remote = tiers.get(view.name)
  const partitions = view.partitions.map(({ partition, leaderId, replicas, isr }, index): PartitionRow => ({
    partition,
    leader: leaderId < 0 ? null : leaderId,
    replicas,
    inSync: isr,
    start: bounds[index]!.start,
    end: bounds[index]!.end,
    sizeBytes: sizes.get(partition) ?? null,
    ...(remote && { remoteBytes: remote[partition] ?? 0 }),
  }))
  return {
    topic: view.name,
    id: view.topicId,
    configs: Object.fromEntries(changed.map(({ name, value }) => [name, value])),
    partitions,
  }
}

async function leaderSizes(client: KafkaClient, view: TopicView): Promise<ReadonlyMap<number, number>> {
  const leaders = new Set(view.partitions.map(({ leaderId }) => leaderId).filter((id) => id >= 0))
  const logDirs = await Promise.all(
    Array.from(leaders, async (leader) => {
      const led = view.partitions.filter(({ leaderId }) => leaderId === leader)
      const partitions = led.map(({ partition }) => ({ topic: view.name, partition }))
      const reported = await logDirsOf(client, leader, partitions)
      if (reported === null) warnOnce(`broker ${leader} did not report the sizes of its partitions`)
      return reported ?? []
    }),
  )
  const replicas = logDirs.flat().flatMap((logDir) => logDir.replicas)
  return new Map(
    replicas.filter(({ isFutureKey }) => !isFutureKey).map((one) => [one.partitionIndex, one.partitionSize]),
  )
}

function textOf({ topic, id, configs, partitions }: Described): string {
  const summary = table(
    [topic, ''],
    [
      ['id', id],
      ['partitions', partitions.length],
      ['replicas', partitions[0]?.replicas.length ?? 0],
    ],
  )
  const rows = partitions.map(({ partition, leader, replicas, inSync, start, end, sizeBytes, remoteBytes }) => [
    partition,
    leader,
    replicas.join(','),
    inSync.join(','),
    start,
    end,
    formatSize(sizeBytes),
    ...(remoteBytes === undefined ? [] : [formatSize(remoteBytes)]),
  ])
  const sizes = partitions[0]?.remoteBytes === undefined ? ['SIZE'] : ['LOCAL', 'REMOTE']
  return paragraphs(
    summary,
    tableSection('CONFIGS', ['KEY', 'VALUE'], Object.entries(configs)),
    section('PARTITIONS', table(['PARTITION', 'LEADER', 'REPLICAS', 'IN-SYNC', 'START', 'END', ...sizes], rows)),
  )
}
