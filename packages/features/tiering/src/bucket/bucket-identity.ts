/**
 * Tells the cluster's bucket from any other place that `kavka.bucket.url` can lead to, such as a bare mount point. The
 * metadata has the bucket's ID, and the bucket has a *marker*: an object with that ID in its name.
 */
import { brokerConfigKeys, failure, success } from '@kavka/kernel'
import { bucketGeneration, bucketIdOf, nodeRequest } from '@kavka/controller'
import { ApiKey, ConfigResourceType } from '@kavka/protocol'
import { isInheriting } from '../inherited-objects.ts'
import type { TieringContext } from '../tiering-context.ts'
import type { Bucket, BucketGuard, Outcome } from './bucket.ts'
import { encodeChecked } from './checked-json.ts'
import { backupOwnerKey, markerKey, partitionPrefix } from './layout.ts'

const REQUEST_TIMEOUT_MS = 10_000
const SET = 0
const DONE = success(undefined)

type IdentityPorts = Pick<
  TieringContext,
  'nodeId' | 'clusterId' | 'controller' | 'scheduler' | 'random' | 'logger' | 'config' | 'image' | 'changes' | 'stopped'
>

export class BucketIdentity implements BucketGuard {
  problem: BucketGuard['problem'] = null
  readonly #bucket: Bucket
  readonly #ports: IdentityPorts
  /** A failed attempt is repeated with the same ID, so that it leaves one marker at most. */
  #proposedId: string | null = null
  /** Null if the last read of the marker failed. */
  #seen: { readonly id: string; readonly atMs: number } | null = null
  #searching: Outcome<void> | null = null
  #marking: Outcome<void> | null = null

  /** `bucket` has no guard. */
  constructor(bucket: Bucket, ports: IdentityPorts) {
    this.#bucket = bucket
    this.#ports = ports
  }

  /** The first check for a write marks the bucket. */
  async check(access: 'read' | 'write', ageMsMax = 0): Outcome<void> {
    const { image, scheduler } = this.#ports
    const id = bucketIdOf(image())
    if (id !== null) {
      if (this.#seen?.id === id && scheduler.monotonicMs() - this.#seen.atMs < ageMsMax) return DONE
      const read = await this.#expect(markerKey(id), 'its marker')
      this.#seen = read.ok ? { id, atMs: scheduler.monotonicMs() } : null
      return this.#noted(read)
    }
    const found = await (this.#searching ??= this.#expectUploads().finally(() => (this.#searching = null)))
    if (bucketIdOf(image()) !== null) return this.check(access)
    if (!found.ok || access === 'read') return this.#noted(found)
    const marked = await (this.#marking ??= this.#markFirst().finally(() => (this.#marking = null)))
    // Another broker's ID may have been recorded.
    return marked.ok ? this.check(access) : this.#noted(marked)
  }

  async adopt(): Outcome<void> {
    const checked = await this.check('write')
    if (checked.ok || checked.error.kind !== 'unmarked') return checked
    const generation = bucketGeneration(bucketIdOf(this.#ports.image())) + 1
    const written = await this.#putMarker(generation)
    const recorded = written.ok ? await this.#record(written.value) : written
    return recorded.ok ? this.check('write') : recorded
  }

  /** The second search notices a share that was unmounted just before the marker was written. */
  async #markFirst(): Outcome<void> {
    const written = await this.#putMarker(1)
    if (!written.ok) return written
    const found = await this.#expectUploads()
    return found.ok ? this.#record(written.value) : found
  }

  /** Without an ID, as after an upgrade, the cluster's bucket must have objects of the backup and of every tier. */
  async #expectUploads(): Outcome<void> {
    const { clusterId } = this.#ports
    const image = this.#ports.image()
    for (const { id, topicId, isDeleting, partitions } of image.tiers.byId.values()) {
      const uploaded = [...partitions.values()].find(
        ({ manifestVersion, partition }) => manifestVersion > 0 && !isInheriting(image, topicId, partition),
      )
      if (isDeleting || uploaded === undefined) continue
      const found = await this.#expectUnder(partitionPrefix(clusterId, id, uploaded.partition))
      if (!found.ok) return found
    }
    const backup = image.backup.current
    return backup?.state === 'active' ? this.#expect(backupOwnerKey(backup.backupId), 'the backup object') : DONE
  }

  async #expect(key: string, name: string): Outcome<void> {
    const read = await this.#bucket.probe(key, 0)
    return read.ok || read.error.kind !== 'not-found' ? read : this.#lacks(`${name} ${key}`)
  }

  /** Any object counts, because metadata from a cold backup names a manifest that may have been replaced. */
  async #expectUnder(prefix: string): Outcome<void> {
    let token: string | undefined
    do {
      const page = await this.#bucket.list(prefix, token)
      if (!page.ok) return page
      if (page.value.objects.length > 0) return DONE
      token = page.value.next
    } while (token !== undefined)
    return this.#lacks(`the tiered records under ${prefix}`)
  }

  #lacks(what: string): Awaited<Outcome<void>> {
    const { nodeId, config } = this.#ports
    const message = `Broker ${nodeId} does not find the cluster's bucket at ${config().kavkaBucketUrl?.url}, which lacks ${what}. Mount the share, or correct kavka.bucket.url. If you have replaced or emptied the bucket, run \`kavka bucket adopt\``
    return failure({ kind: 'unmarked', message })
  }

  async #putMarker(generation: number): Outcome<string> {
    const { random, clusterId } = this.#ports
    if (bucketGeneration(this.#proposedId) !== generation)
      this.#proposedId = `${generation}-${Buffer.from(random.bytes(16)).toString('hex')}`
    const bucketId = this.#proposedId!
    const written = await this.#bucket.put(markerKey(bucketId), [encodeChecked({ clusterId, bucketId })])
    return written.ok ? success(bucketId) : written
  }

  /** Succeeds when the metadata has this ID, or another broker's ID of the same generation. */
  async #record(bucketId: string): Outcome<void> {
    const { nodeId, controller, changes, stopped, scheduler, image, logger, config } = this.#ports
    const isDecided = (): boolean => bucketGeneration(bucketIdOf(image())) >= bucketGeneration(bucketId)
    if (isDecided()) return DONE
    const configs = [{ name: brokerConfigKeys.kavkaBucketId.name, configOperation: SET, value: bucketId }]
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '', configs }]
    const message = { apiKey: ApiKey.IncrementalAlterConfigs, apiVersion: 1, body: { resources, validateOnly: false } }
    void controller.request(nodeRequest(nodeId, message), REQUEST_TIMEOUT_MS)
    await changes.until(() => isDecided() || stopped.count > 0, scheduler, REQUEST_TIMEOUT_MS)
    if (!isDecided())
      return failure({ kind: 'unavailable', message: 'The active controller has not recorded the ID of the bucket' })
    this.#proposedId = null
    if (bucketIdOf(image()) === bucketId)
      logger.info(
        { event: 'bucket-marked', bucketId },
        `Marked ${config().kavkaBucketUrl?.url} as the bucket of this cluster, with the object ${markerKey(bucketId)}`,
      )
    return DONE
  }

  /** Other errors, such as an outage, say nothing about the identity. */
  #noted(result: Awaited<Outcome<void>>): Awaited<Outcome<void>> {
    const { logger, scheduler } = this.#ports
    if (result.ok && this.problem !== null) {
      this.problem = null
      logger.info({ event: 'bucket-found' }, "The cluster's bucket is available again, and uploads continue")
    } else if (!result.ok && result.error.kind === 'unmarked' && this.problem === null) {
      this.problem = { ...result.error, sinceMs: scheduler.wallMs() }
      logger.error(
        { event: 'bucket-marker-missing' },
        `${result.error.message}. Until then, this broker uploads nothing and keeps its local segments`,
      )
    }
    return result
  }
}
