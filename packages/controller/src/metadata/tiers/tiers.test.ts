import { ApiKey, ConfigResourceType, errorName } from '@kavka/protocol'
import type { CommitTierRequest, IncrementalAlterConfigsResponse } from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'
import { checkReadableParts, registeredFeatures } from '../features/readable-parts.ts'
import { decodePartRecord, encodePartRecord, isPartRecord } from '../part-records.ts'
import type { SupportedFeature } from '../records.ts'
import { imageOf, recordsOf } from '../snapshot.ts'
import { trashStateRecord } from '../trash/trash-part.ts'
import { BUCKET_FEATURE } from './tier-settings.ts'
import { isTierUpkeepDue, tierUpkeep } from './tier-upkeep.ts'
import { tierOf } from '../tiers-part.ts'

const FIRST_UPLOAD = { endOffset: 100, lastEpoch: 0, sizeBytes: 5, manifestVersion: 1, manifestAttempt: 'a' }

class TierCluster extends TestCluster {
  readonly topicId

  constructor(features: readonly SupportedFeature[] = [...registeredFeatures, BUCKET_FEATURE]) {
    super()
    this.start(1, 2)
    for (const { id, epoch, ...broker } of this.image.brokers.values())
      this.commit([{ ...broker, kind: 'register-broker', brokerId: id, brokerEpoch: epoch, features }])
    this.createTopic('orders', [[1, 2]])
    this.topicId = this.topic('orders').id
  }

  get tier() {
    return tierOf(this.image, this.topicId)
  }

  /** Returns the error message. A null value deletes the setting. */
  alter(settings: Readonly<Record<string, string | null>>): string | null {
    const configs = Object.entries(settings).map(([name, value]) => ({
      name,
      value,
      configOperation: value === null ? 1 : 0,
    }))
    const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: 'orders', configs }]
    const body = { resources, validateOnly: false }
    const { responses } = this.request<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, body)
    this.tend()
    return responses[0]!.errorMessage
  }

  tend(): void {
    if (isTierUpkeepDue(this.image)) this.commit(tierUpkeep(this.context))
  }

  commitTier(brokerId: number, change: Partial<CommitTierRequest>): string {
    const unchanged = {
      startOffset: 0,
      endOffset: 0,
      lastEpoch: -1,
      sizeBytes: 0,
      maxTimestampMs: -1,
      spanningTransactions: [],
    }
    const ids = { tierId: this.tier?.id, partition: 0, leaderEpoch: this.partition('orders').leaderEpoch }
    return this.send(ApiKey.CommitTier, { brokerId, ...ids, ...unchanged, manifestVersion: -1, ...change })
  }

  send(apiKey: number, body: object): string {
    return errorName(this.request<{ errorCode: number }>(apiKey, 0, body).errorCode)
  }
}

function tiered(): TierCluster {
  const cluster = new TierCluster()
  expect(cluster.alter({ 'remote.storage.enable': 'true' })).toBeNull()
  return cluster
}

describe('the settings', () => {
  test('every broker must be able to tier', () => {
    expect(new TierCluster(registeredFeatures).alter({ 'remote.storage.enable': 'true' })).toContain(
      'Broker 1 has no bucket',
    )
  })

  test.each([
    [{ 'cleanup.policy': 'compact,delete' }, 'not supported for compacted topics'],
    [{ 'retention.ms': '10', 'local.retention.ms': '11' }, 'must not be more than retention.ms'],
    [{ 'retention.bytes': '10', 'local.retention.bytes': '-1' }, 'must not be more than retention.bytes'],
    [{ 'remote.log.copy.disable': 'true', 'local.retention.ms': '5' }, 'must be -2 or equal'],
    [{ 'remote.storage.enable': 'false' }, 'remote.log.delete.on.disable=true'],
    [{ 'remote.storage.enable': null }, 'remote.log.delete.on.disable=true'],
  ])('a tiered topic rejects %j', (settings, problem) => {
    const cluster = tiered()
    expect(cluster.alter(settings)).toContain(problem)
    expect(cluster.tier).not.toBeNull()
  })

  test('enabling a topic again starts a new tier, which rejects the uploads of the old one', () => {
    const cluster = tiered()
    const tierId = cluster.tier!.id
    cluster.alter({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' })
    cluster.alter({ 'remote.storage.enable': 'true' })
    expect(cluster.commitTier(1, { ...FIRST_UPLOAD, tierId })).toBe('UNKNOWN_TOPIC_OR_PARTITION')
    expect(cluster.send(ApiKey.RemoveTier, { tierId: cluster.tier!.id })).toBe('INVALID_REQUEST')
    expect(cluster.send(ApiKey.RemoveTier, { tierId })).toBe('NONE')
    expect([...cluster.image.tiers.byId.values()]).toEqual([cluster.tier])
  })
})

describe('a commit', () => {
  test('is accepted only from the current leader', () => {
    const cluster = tiered()
    const { leaderEpoch } = cluster.partition('orders')
    expect(cluster.commitTier(2, FIRST_UPLOAD)).toBe('FENCED_LEADER_EPOCH')
    cluster.fence(1)
    expect(cluster.commitTier(1, { ...FIRST_UPLOAD, leaderEpoch })).toBe('FENCED_LEADER_EPOCH')
    expect(cluster.commitTier(2, FIRST_UPLOAD)).toBe('NONE')
  })

  test('decides each manifest version once', () => {
    const cluster = tiered()
    cluster.commitTier(1, FIRST_UPLOAD)
    for (const manifestVersion of [0, 1])
      expect(cluster.commitTier(1, { ...FIRST_UPLOAD, manifestVersion, manifestAttempt: 'b' })).toBe(
        'INVALID_UPDATE_VERSION',
      )
    expect(cluster.tier!.partitions.get(0)).toMatchObject(FIRST_UPLOAD)
  })

  test.each([
    [50, { startOffset: 50, endOffset: 100, lastEpoch: 0 }],
    [150, { startOffset: 150, endOffset: 150, lastEpoch: -1 }],
  ])('of an upload does not undo a DeleteRecords request for offset %i', (startOffset, expected) => {
    const cluster = tiered()
    cluster.commitTier(1, { startOffset })
    cluster.commitTier(1, FIRST_UPLOAD)
    expect(cluster.tier!.partitions.get(0)).toMatchObject({ ...expected, manifestVersion: 1 })
  })
})

test('a tier lasts while its topic is in the trash, and ends with the purge', () => {
  const cluster = tiered()
  const { id } = cluster.tier!
  cluster.request(ApiKey.DeleteTopics, 5, { topicNames: ['orders'], topics: [], timeoutMs: 0 })
  cluster.tend()
  expect(cluster.tier?.id).toBe(id)
  cluster.commit([trashStateRecord(cluster.image.trash.get(cluster.topicId)!, { state: 'purged' })])
  cluster.tend()
  expect([cluster.tier, cluster.image.tiers.byId.get(id)?.isDeleting]).toEqual([null, true])
})

test('a snapshot keeps the tiers, and a node that cannot read them does not register', () => {
  const cluster = tiered()
  cluster.commitTier(1, FIRST_UPLOAD)
  const records = Array.from(recordsOf(cluster.image), (record) =>
    isPartRecord(record) ? decodePartRecord(encodePartRecord(record)) : record,
  )
  const image = imageOf(records, cluster.image.offset, cluster.image.epoch)
  expect(tierOf(image, cluster.topicId)!.partitions.get(0)).toMatchObject(FIRST_UPLOAD)
  const older = registeredFeatures.filter(({ name }) => !name.endsWith('.tiers'))
  expect(checkReadableParts(image, older)?.errorMessage).toContain('tiers')
})
