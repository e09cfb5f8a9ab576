/** A share group consumer, which acknowledges records individually (KIP-932). */
import { KafkaClient } from '../cluster/kafka-client.ts'
import type { ClientDeps } from '../cluster/kafka-client.ts'
import { loadKeys } from '../config/load-config.ts'
import type { ClientProperties } from '../config/load-config.ts'
import { Signal } from '../cluster/signal.ts'
import type { Obstacle } from '../consumer/obstacles.ts'
import { ClientClosedError, ClientConfigError, ClientError } from '../errors.ts'
import { AcknowledgeType } from './acknowledge-type.ts'
import type { ShareRecord } from './acquired-records.ts'
import { shareConsumerKeys } from './share-consumer-keys.ts'
import { ShareFetcher } from './share-fetcher.ts'
import type { AcknowledgmentListener } from './share-fetcher.ts'
import { ShareMembership } from './share-membership.ts'

/** The longest time a poll waits before it rechecks its partitions. */
const RECHECK_INTERVAL_MS = 500

export class ShareConsumer {
  readonly client: KafkaClient
  readonly #signal: Signal
  readonly #membership: ShareMembership
  readonly #fetcher: ShareFetcher
  #listener: AcknowledgmentListener = () => {}
  #failure: Error | null = null
  #hasBegun = false
  #isWoken = false
  readonly #isImplicit: boolean
  /** Records that were returned by `poll` and are not yet acknowledged. */
  readonly #open = new Set<ShareRecord>()

  /** Does not connect until the first poll. Throws ClientConfigError for invalid properties. */
  constructor(properties: ClientProperties, topics: readonly string[], deps: ClientDeps = {}) {
    const config = loadKeys(shareConsumerKeys, properties)
    const { groupId, clientRack: rack } = config
    if (groupId === null)
      throw new ClientConfigError('You must provide a valid group.id in the consumer configuration.')
    this.#isImplicit = config.shareAcknowledgementMode === 'implicit'
    this.client = new KafkaClient(properties, { watchesFencing: true, ...deps })
    this.#signal = new Signal(this.client.scheduler)
    const events = {
      changed: () => this.#signal.raise(),
      failed: (error: Error) => {
        this.#failure ??= error
        this.#signal.raise()
      },
      warn: deps.warn ?? (() => {}),
      acknowledged: (...outcome: Parameters<AcknowledgmentListener>) => this.#listener(...outcome),
    }
    this.#membership = new ShareMembership(this.client, { groupId, rack, topics }, events)
    this.#fetcher = new ShareFetcher(this.client, { ...config, topics }, this.#membership, events)
  }

  /**
   * Sends pending acknowledgments and resolves with the next records, or with none on timeout or `wakeup`. With
   * `share.acknowledgement.mode=implicit`, it accepts all records of the previous poll. Otherwise each of them must
   * already be acknowledged.
   */
  async poll(timeoutMs: number): Promise<readonly ShareRecord[]> {
    if (this.#isImplicit) this.#acceptAll()
    else if (this.#open.size > 0)
      throw new ClientError('All records must be acknowledged in explicit acknowledgement mode.')
    return this.acquire(timeoutMs)
  }

  /**
   * Like `poll` in explicit mode, but earlier records may still be unacknowledged. `recordsMax` replaces
   * `max.poll.records`, which applies to each broker. With 0, only records of earlier fetches can arrive.
   */
  async acquire(timeoutMs: number, recordsMax?: number): Promise<readonly ShareRecord[]> {
    const { scheduler } = this.client
    const deadlineMs = scheduler.monotonicMs() + timeoutMs
    if (!this.#hasBegun) void this.#membership.keep()
    this.#hasBegun = true
    while (!this.#isWoken) {
      if (this.#failure !== null) throw this.#failure
      const records = this.#fetcher.take()
      for (const record of records) this.#open.add(record)
      if (records.length > 0) return records
      if (this.#failure !== null) continue
      this.#fetcher.fetchMore(recordsMax)
      const leftMs = deadlineMs - scheduler.monotonicMs()
      if (leftMs <= 0) return []
      await this.#signal.wait(Math.min(leftMs, RECHECK_INTERVAL_MS))
    }
    this.#isWoken = false
    return []
  }

  /** The acquisition lock timeout, or null before the first fetch. */
  get lockTimeoutMs(): number | null {
    return this.#fetcher.lockTimeoutMs
  }

  /** The conditions that currently keep this consumer from reading. */
  get obstacles(): Obstacle[] {
    return this.#fetcher.obstacles
  }

  /** Acknowledges a record. The acknowledgment is sent with the next fetch, `commit` or `close`. */
  acknowledge(record: ShareRecord, type: AcknowledgeType): void {
    if (this.#isImplicit) {
      throw new ClientError(
        'Implicit acknowledgement of delivery is being used: set share.acknowledgement.mode=explicit to acknowledge records individually.',
      )
    }
    this.#fetcher.acknowledge([record], type)
    this.#open.delete(record)
  }

  /** Renews the locks of records that the caller keeps. Unlike after a RENEW, no poll returns them again. */
  renew(records: readonly ShareRecord[]): void {
    this.#fetcher.acknowledge(records, AcknowledgeType.RENEW, { returnsRenewed: false })
  }

  /**
   * Sends pending acknowledgments immediately; in implicit mode, accepts all records of the last poll first. Resolves
   * after the `onAcknowledged` listener was called.
   */
  async commit(): Promise<void> {
    if (this.#isImplicit) this.#acceptAll()
    await this.#fetcher.commit()
  }

  #acceptAll(): void {
    this.#fetcher.acknowledge([...this.#open], AcknowledgeType.ACCEPT)
    this.#open.clear()
  }

  /** Sets the listener for the outcome of acknowledgments. */
  onAcknowledged(listener: AcknowledgmentListener): void {
    this.#listener = listener
  }

  /** Makes the current or next `poll` return immediately. */
  wakeup(): void {
    this.#isWoken = true
    this.#signal.raise()
  }

  /** Sends pending acknowledgments, releases all other records and leaves the group. */
  async close(): Promise<void> {
    try {
      this.#fetcher.stop()
      while (this.#fetcher.hasInFlight) await this.#signal.wait(RECHECK_INTERVAL_MS)
      await this.#fetcher.close().finally(() => this.#membership.leave())
    } finally {
      this.abort()
    }
  }

  /** Closes immediately, without leaving the group. */
  abort(): void {
    this.#membership.abandon()
    this.#signal.close(new ClientClosedError())
    this.client.close()
  }
}
