/** Reads what a change of settings affects. */
import { ClientError, nullIfFailed } from '@kavka/client'
import type { ConfigResource, KafkaClient } from '@kavka/client'
import { formatDuration, topicConfigKeys, UNIT_MS } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import { backupRequest } from '../../admin/backup-request.ts'
import { trashRetentionMsOf } from '../topics/delete-topics.ts'
import { READ_TIMEOUT } from '../topics/existing-topics.ts'
import { limitOf } from '../topics/topic-batches.ts'
import type { BatchOptions } from '../topics/topic-batches.ts'
import { NO_READERS } from '../topics/topic-readers.ts'
import type { TopicReaders } from '../topics/topic-readers.ts'
import { readersWithOffsets } from '../topics/unread-records.ts'
import { readLosses, RETENTION_KEYS, TIERING_KEY, tighteningOf } from './retention-loss.ts'
import type { RetentionLoss, Tightening } from './retention-loss.ts'
import { describeSettings, SOURCE, sourceOf } from './setting-changes.ts'
import type { ResourceSettings, Setting } from './setting-changes.ts'
import { BACKUP_RETENTION, TRASH_RETENTION } from './setting-risks.ts'
import type { RiskEvidence } from './setting-risks.ts'

export interface DescribedResource extends ResourceSettings {
  /** Empty unless the resource is a topic that the principal may describe. */
  readonly topicId: string
  /** Null unless the resource is such a topic. */
  readonly replicationFactor: number | null
  /** Null if they could not be read. */
  readonly settings: readonly Setting[] | null
}

export interface ConfigImpact extends RiskEvidence {
  readonly losses: readonly RetentionLoss[]
  readonly readers: TopicReaders
  readonly unknown: readonly string[]
}

export const NO_IMPACT: ConfigImpact = {
  losses: [],
  readers: NO_READERS,
  unknown: [],
  trashRetentionMs: null,
  restorePointAgesMs: null,
}

const TOPIC_KEYS = [...Object.keys(RETENTION_KEYS), TIERING_KEY]

export async function describeResources(
  client: KafkaClient,
  resources: readonly ResourceSettings[],
  options: BatchOptions,
): Promise<readonly DescribedResource[]> {
  const topics = resources.filter(isTopic).map(({ name }) => name)
  const [first] = (await client.refresh(topics, limitOf(options))).brokers.toSorted((a, b) => a.nodeId - b.nodeId)
  const others = resources.filter((resource) => !isBroker(resource))
  const described = await describeSettings(
    client,
    others.map((one) => ({
      ...one,
      keys: [...new Set([...Object.keys(one.configs), ...(isTopic(one) ? TOPIC_KEYS : [])])],
    })),
  )
  const settings = new Map(others.map((resource, index) => [resource, described[index]!]))
  for (const resource of resources.filter(isBroker)) {
    requireRunning(client, resource)
    // The cluster-wide resource lists only its overrides. A broker also lists the values behind them.
    const broker = resource.name === '' ? first?.nodeId : Number(resource.name)
    if (broker === undefined) continue
    const [own] = await describeSettings(client, [{ ...resource, name: String(broker), keys: null }], broker)
    settings.set(resource, own!)
  }
  return resources.map((resource) => {
    const topic = isTopic(resource) ? client.cluster.topic(resource.name) : null
    const counts = topic?.partitions.map(({ replicas }) => replicas.length) ?? []
    return {
      ...resource,
      topicId: topic?.topicId ?? '',
      // A reassignment adds replicas before it removes any.
      replicationFactor: counts.length === 0 ? null : counts.reduce((one, other) => Math.min(one, other)),
      settings: settings.get(resource) ?? null,
    }
  })
}

/** Throws if the resource is a stopped broker, because a request to it would wait until it times out. */
export function requireRunning(client: KafkaClient, resource: ConfigResource): void {
  const running = client.cluster.brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
  if (!isBroker(resource) || resource.name === '' || running.includes(Number(resource.name))) return
  const text = `Broker ${resource.name} is not running; running brokers: ${running.join(', ')}`
  throw new ClientError(text)
}

export async function readImpact(client: KafkaClient, resources: readonly DescribedResource[]): Promise<ConfigImpact> {
  const fallback = await retentionFallback(client, resources)
  const tightenings = resources
    .filter(isTopic)
    .flatMap((one) => tighteningOf(one.name, withFallback(one.settings, fallback.ms), sourceOf(one), one.configs) ?? [])
  const brokers = resources.filter(isBroker)
  const inherited = await Promise.all(brokers.map((broker) => inheritedTightenings(client, broker, fallback.ms)))
  const all = [...tightenings, ...inherited.flatMap((one) => one.tightenings)]
  const names = all.map(({ topic }) => topic)
  const isChanged = (key: string) => brokers.some(({ configs }) => key in configs)
  const [losses, readers, trashRetentionMs, restorePointAgesMs] = await Promise.all([
    readLosses(client, all),
    all.length > 0 ? readersWithOffsets(client, names) : NO_READERS,
    isChanged(TRASH_RETENTION) ? trashRetentionMsOf(client) : null,
    isChanged(BACKUP_RETENTION) ? restorePointAges(client).catch(nullIfFailed) : null,
  ])
  const unknown = [fallback, ...inherited].flatMap((one) => one.unknown)
  return { losses, readers, trashRetentionMs, restorePointAgesMs, unknown }
}

/** The synonyms of `retention.ms` omit the brokers' settings in minutes and hours, which an unset can fall back to. */
async function retentionFallback(
  client: KafkaClient,
  resources: readonly ResourceSettings[],
): Promise<{ readonly ms: number; readonly unknown: readonly string[] }> {
  const assumedMs = topicConfigKeys.retentionMs.default!
  const isUnset = resources.some(
    ({ configs }) => configs['retention.ms'] === null || configs['log.retention.ms'] === null,
  )
  const [broker] = client.cluster.brokers
  if (!isUnset || broker === undefined) return { ms: assumedMs, unknown: [] }
  const units = { 'log.retention.minutes': UNIT_MS.m, 'log.retention.hours': UNIT_MS.h }
  const resource = { type: ConfigResourceType.BROKER, name: String(broker.nodeId), keys: Object.keys(units) }
  const [settings] = await describeSettings(client, [resource], broker.nodeId)
  for (const [key, unitMs] of Object.entries(units)) {
    const value = settings?.find(({ name }) => name === key)?.value ?? null
    if (value !== null) return { ms: Math.max(-1, Number(value) * unitMs), unknown: [] }
  }
  const text = `The brokers' log.retention.hours could not be read. The plan assumes ${formatDuration(assumedMs)}.`
  return { ms: assumedMs, unknown: [text] }
}

function withFallback(settings: readonly Setting[] | null, retentionMs: number): readonly Setting[] | null {
  const last = { name: 'log.retention.ms', value: String(retentionMs), source: SOURCE.default }
  return (
    settings?.map((one) => (one.name === 'retention.ms' ? { ...one, synonyms: [...one.synonyms, last] } : one)) ?? null
  )
}

/** A broker's default applies to every topic without an override. */
async function inheritedTightenings(
  client: KafkaClient,
  resource: ResourceSettings,
  fallbackMs: number,
): Promise<{ readonly tightenings: readonly Tightening[]; readonly unknown: readonly string[] }> {
  const entries = Object.entries(RETENTION_KEYS).filter(([, brokerKey]) => brokerKey in resource.configs)
  if (entries.length === 0) return { tightenings: [], unknown: [] }
  const changes = Object.fromEntries(entries.map(([topicKey, brokerKey]) => [topicKey, resource.configs[brokerKey]]))
  const broker = resource.name === '' ? undefined : Number(resource.name)
  const names = (await client.refresh('all')).topics
    .filter(({ partitions }) => broker === undefined || partitions.some((one) => one.replicaNodes.includes(broker)))
    .flatMap(({ name }) => name ?? [])
    .toSorted()
  const topics = names.map((name) => ({ type: ConfigResourceType.TOPIC, name, keys: TOPIC_KEYS }))
  const described = await describeSettings(client, topics, broker)
  const hidden = described.filter((settings) => settings === null).length
  return {
    tightenings: names.flatMap(
      (name, index) =>
        tighteningOf(name, withFallback(described[index]!, fallbackMs), sourceOf(resource), changes) ?? [],
    ),
    unknown:
      hidden === 0 ? [] : [`The settings of ${hidden} of the topics could not be read. They may have overrides.`],
  }
}

async function restorePointAges(client: KafkaClient): Promise<readonly number[]> {
  const { nowMs, backups } = await backupRequest(
    client,
    'DescribeBackup',
    { from: null, allPoints: true },
    READ_TIMEOUT,
  )
  return backups.flatMap(({ points }) => points.map(({ timeMs }) => nowMs - timeMs))
}

function isTopic({ type }: ResourceSettings): boolean {
  return type === ConfigResourceType.TOPIC
}

export function isBroker({ type }: Pick<ResourceSettings, 'type'>): boolean {
  return type === ConfigResourceType.BROKER
}
