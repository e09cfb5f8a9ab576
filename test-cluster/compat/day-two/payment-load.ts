/**
 * A transactional load with a consumer of each group type. librdkafka writes payments and a compacted topic, and reads
 * the payments in a classic, a consumer and a share group. Kafka Streams counts in a streams group.
 */
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { same } from '../check.ts'
import { CountingApplication } from '../streams/application.ts'
import { ReportingProgram } from '../reporting-program.ts'

interface Transaction {
  readonly number: number
  readonly isCommitted: boolean
  readonly account: string
  readonly balance: string | null
}

interface ReadRecord {
  readonly partition: number
  readonly offset: number
  readonly key: string | null
  readonly value: string | null
}

const PARTITIONS = 6
const ACCOUNTS = 23
const NUMBERS_PER_STEP = 100
const GROUP_TYPES = ['classic', 'consumer', 'share'] as const
const PROGRESS = { withinMs: 120_000, everyMs: 100 }
/** Segments roll often, so that the log cleaner runs while replicas move. */
const COMPACTED = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0.01' }

export const SHARE_GROUP = 'share-readers'

export class PaymentLoad {
  readonly #bootstrap: string
  readonly #payer: ReportingProgram<Transaction>
  readonly #groups: ReadonlyMap<string, ReportingProgram<ReadRecord>>
  readonly #streams: CountingApplication
  #numbers = 0

  private constructor(bootstrap: string) {
    this.#bootstrap = bootstrap
    this.#payer = new ReportingProgram(new URL('pay.py', import.meta.url), [
      bootstrap,
      String(PARTITIONS),
      String(ACCOUNTS),
    ])
    this.#groups = new Map(
      GROUP_TYPES.map((type) => [
        type,
        new ReportingProgram<ReadRecord>(new URL('read.py', import.meta.url), [bootstrap, 'payments', type]),
      ]),
    )
    this.#streams = new CountingApplication(bootstrap, {
      'group.protocol': 'streams',
      'processing.guarantee': 'exactly_once_v2',
      'replication.factor': '-1',
    })
  }

  /** Creates the topics with one replica each and starts the clients. */
  static async start(bootstrap: string, client: ClusterClient): Promise<PaymentLoad> {
    await client.createTopic('payments', { partitions: PARTITIONS, replicationFactor: 1 })
    await client.createTopic('balances', { partitions: 2, replicationFactor: 1, configs: COMPACTED })
    for (const topic of ['numbers', 'collected'])
      await client.createTopic(topic, { partitions: 2, replicationFactor: 1 })
    return new PaymentLoad(bootstrap)
  }

  /** Waits until a new transaction has committed and every group has read it. */
  async progresses(when: string): Promise<void> {
    await this.#streams.scaleTo(1)
    await this.#streams.write(this.#numbers, (this.#numbers += NUMBERS_PER_STEP))
    const earlier = this.#payer.reports.length
    const { number } = await eventually(
      () => {
        this.#payer.assertRunning()
        return this.#payer.reports.slice(earlier).find(({ isCommitted }) => isCommitted)
      },
      { what: `a transaction commits ${when}`, fatal: () => this.#payer.hasExited, ...PROGRESS },
    )
    await this.#groupsRead([number], when)
  }

  /** Stops the producer and compares what was committed with what is stored and what each group has read. */
  async verify(): Promise<string> {
    this.#payer.signal('SIGTERM')
    await this.#payer.finished()
    const committed = this.#payer.reports.filter(({ isCommitted }) => isCommitted)
    const numbers = committed.map(({ number }) => number)
    await this.#groupsRead(numbers, 'at the end')

    const stored = await this.#readOnce('payments')
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const found = stored.filter((record) => record.partition === partition).map(({ value }) => Number(value))
      same(found, numbers, `the transactions in payments-${partition}`)
    }
    // A group may read an offset again after a failover, but the offset must hold the same committed record.
    const places = new Set(stored.map(placeOf))
    for (const [type, { reports }] of this.#groups)
      same(
        reports.filter((record) => !places.has(placeOf(record))),
        [],
        `uncommitted records read by the ${type} group`,
      )

    const balances = await this.#readOnce('balances')
    same(
      latestValues(balances.map(({ key, value }) => [key!, value])),
      latestValues(committed.map(({ account, balance }) => [account, balance])),
      'the content of the compacted topic',
    )
    if (balances.length >= committed.length) throw new Error('the log cleaner removed nothing from the compacted topic')

    const counted = await eventually(
      async () => {
        const collected = await this.#streams.collected()
        return new Set(collected).size === this.#numbers ? collected : null
      },
      { what: 'Kafka Streams has counted every number', ...PROGRESS },
    )
    same(counted.length, this.#numbers, 'the number of records that Kafka Streams counted')
    return `${committed.length} committed and ${this.#payer.reports.length - committed.length} aborted transactions`
  }

  dispose(): void {
    for (const program of [this.#payer, ...this.#groups.values()]) program.signal('SIGKILL')
    this.#streams.dispose()
  }

  async #groupsRead(numbers: readonly number[], when: string): Promise<void> {
    for (const [type, member] of this.#groups) {
      const hasRead = (): boolean => {
        member.assertRunning()
        const read = Map.groupBy(member.reports, ({ value }) => Number(value))
        return numbers.every((number) => new Set(read.get(number)?.map(placeOf)).size >= PARTITIONS)
      }
      await eventually(hasRead, { what: `the ${type} group reads ${when}`, fatal: () => member.hasExited, ...PROGRESS })
    }
  }

  async #readOnce(topic: string): Promise<readonly ReadRecord[]> {
    const reader = new ReportingProgram<ReadRecord>(new URL('read.py', import.meta.url), [
      this.#bootstrap,
      topic,
      'once',
    ])
    try {
      await eventually(() => reader.hasExited, { what: `${topic} is read to its end`, ...PROGRESS })
      await reader.finished()
      return reader.reports
    } finally {
      reader.signal('SIGKILL')
    }
  }
}

function placeOf({ partition, offset, value }: ReadRecord): string {
  return `${partition}:${offset}:${value}`
}

/** Returns the last value of each key that was not deleted, sorted by key. */
function latestValues(writes: ReadonlyArray<readonly [string, string | null]>): string[] {
  return [...new Map(writes)].flatMap(([key, value]) => (value === null ? [] : [`${key}=${value}`])).toSorted()
}
