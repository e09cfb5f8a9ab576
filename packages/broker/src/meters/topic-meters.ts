/** `kafka_server_brokertopicmetrics_*`: client traffic per topic, and in total (the series without a topic). */
import type { Counter, CounterFamily, Metrics } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition, TrafficReport } from '@kavka/protocol'

/**
 * The counters of one topic or of all topics. They are updated with plain additions, because they are on the hot path.
 */
export interface TopicMeter {
  readonly messagesIn: Counter
  readonly bytesIn: Counter
  readonly bytesOut: Counter
  readonly bytesRejected: Counter
  readonly produceRequests: Counter
  readonly fetchRequests: Counter
  readonly failedProduceRequests: Counter
  readonly failedFetchRequests: Counter
}

interface PartitionTraffic {
  recordsIn: number
  bytesIn: number
  bytesOut: number
}

const helpByName: Readonly<Record<keyof TopicMeter, readonly [name: string, help: string]>> = {
  messagesIn: ['messagesin', 'Records appended by producers.'],
  bytesIn: ['bytesin', 'Bytes of record batches appended by producers.'],
  bytesOut: ['bytesout', 'Bytes of record batches sent to consumers.'],
  bytesRejected: ['bytesrejected', 'Bytes of record batches rejected as too large.'],
  produceRequests: ['totalproducerequests', 'Produce requests, counted once per partition.'],
  fetchRequests: ['totalfetchrequests', 'Fetch requests, counted once per partition.'],
  failedProduceRequests: [
    'failedproducerequests',
    'Produce requests that failed unexpectedly, counted once per partition.',
  ],
  failedFetchRequests: ['failedfetchrequests', 'Fetch requests that failed unexpectedly, counted once per partition.'],
}

export class TopicMeters {
  readonly #families = new Map<keyof TopicMeter, CounterFamily>()
  readonly #byTopic = new Map<string, TopicMeter>()
  /** Over all topics. */
  readonly all: TopicMeter
  /** The client traffic by partition name. Null unless a traffic survey is running. */
  byPartition: Map<string, PartitionTraffic> | null = null

  constructor(metrics: Metrics) {
    for (const [field, [name, help]] of Object.entries(helpByName) as [keyof TopicMeter, readonly [string, string]][]) {
      this.#families.set(
        field,
        metrics.counter({ name: `kafka_server_brokertopicmetrics_${name}_total`, help, labels: ['topic'] }),
      )
    }
    this.all = this.#create('')
  }

  /**
   * Returns a topic's meter, creating it if needed. Call it only for existing topics, so that clients cannot create
   * series.
   */
  of(topic: string): TopicMeter {
    const known = this.#byTopic.get(topic)
    if (known !== undefined) return known
    const created = this.#create(topic)
    this.#byTopic.set(topic, created)
    return created
  }

  /** Returns null if the topic was deleted during the request, so that its series are not recreated. */
  known(topic: string): TopicMeter | null {
    return this.#byTopic.get(topic) ?? null
  }

  countFetched(topicPartition: TopicPartition, bytes: number): void {
    this.known(topicPartition.topic)?.bytesOut.add(bytes)
    this.all.bytesOut.add(bytes)
    if (this.byPartition !== null) this.#trafficOf(topicPartition).bytesOut += bytes
  }

  /** Adds only to `byPartition`, because the caller sums up the counters of a topic. */
  surveyProduced(topicPartition: TopicPartition, records: number, bytes: number): void {
    if (this.byPartition === null) return
    const traffic = this.#trafficOf(topicPartition)
    traffic.recordsIn += records
    traffic.bytesIn += bytes
  }

  #trafficOf(topicPartition: TopicPartition): PartitionTraffic {
    return this.byPartition!.getOrInsert(topicPartitionName(topicPartition), { recordsIn: 0, bytesIn: 0, bytesOut: 0 })
  }

  /** Removes the series of a deleted topic. */
  remove(topic: string): void {
    if (!this.#byTopic.delete(topic)) return
    for (const family of this.#families.values()) family.remove(topic)
  }

  traffic(): readonly TrafficReport[] {
    return Array.from(this.#byTopic, ([topic, { messagesIn, bytesIn, bytesOut }]) => [
      topic,
      messagesIn.value,
      bytesIn.value,
      bytesOut.value,
    ])
  }

  #create(topic: string): TopicMeter {
    const child = (field: keyof TopicMeter): Counter => this.#families.get(field)!.child(topic)
    return {
      messagesIn: child('messagesIn'),
      bytesIn: child('bytesIn'),
      bytesOut: child('bytesOut'),
      bytesRejected: child('bytesRejected'),
      produceRequests: child('produceRequests'),
      fetchRequests: child('fetchRequests'),
      failedProduceRequests: child('failedProduceRequests'),
      failedFetchRequests: child('failedFetchRequests'),
    }
  }
}
