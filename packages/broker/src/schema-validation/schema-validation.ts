/** Decides whether a batch for a topic with schema validation may be appended. If in doubt, it rejects the batch. */
import { RejectionLog, schemaRulesOf } from '@kavka/kernel'
import type { Logger, Metrics, Scheduler, SchemaRules } from '@kavka/kernel'
import { resourceKey } from '@kavka/controller'
import type { MetadataChanges, MetadataImage } from '@kavka/controller'
import { RejectedBatches } from '@kavka/coordinator'
import {
  batchBaseSequence,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  ConfigResourceType,
  ErrorCode,
  topicPartitionName,
} from '@kavka/protocol'
import type { AppendResult, ReplicaManager } from '@kavka/replication'
import { unpackedBytesMax } from '@kavka/storage'
import type { BatchWorkers } from '@kavka/storage'
import { BatchScan, SCAN_MS_MAX } from './batch-scan.ts'
import type { BatchToValidate, ScanResult } from './batch-scan.ts'
import type { RecordSchemas } from './record-schemas.ts'
import { ScanQueue } from './scan-queue.ts'
import { ValidationMeters } from './validation-meters.ts'
import type { RejectionReason } from './validation-meters.ts'

/** Later requests of the connection wait too, so the wait stays far below the clients' request timeout. */
const CATCH_UP_MS_MAX = 3_000

export interface SchemaRejection {
  readonly errorCode: number
  readonly message: string | null
  readonly recordErrors?: AppendResult['recordErrors']
}

type Verdict = SchemaRejection | null

export interface SchemaValidationDependencies {
  /** Null if this broker does not run the registry. */
  schemas(): RecordSchemas | null
  image(): MetadataImage
  readonly replicas: Pick<ReplicaManager, 'partition'>
  readonly batchWorkers: BatchWorkers
  readonly scheduler: Scheduler
  readonly metrics: Metrics
  readonly logger: Logger
}

const NOT_HOSTED: SchemaRejection = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, message: null }
const rulesByOverrides = new WeakMap<object, SchemaRules | null>()

/** Returns null for a topic without validation. */
export function topicSchemaRules(topic: string, image: MetadataImage): SchemaRules | null {
  const overrides = image.configs.get(resourceKey(ConfigResourceType.TOPIC, topic))
  if (overrides === undefined) return null
  let rules = rulesByOverrides.get(overrides)
  if (rules === undefined) rulesByOverrides.set(overrides, (rules = schemaRulesOf(overrides)))
  return rules
}

export class SchemaValidation {
  readonly #deps: SchemaValidationDependencies
  readonly #queue: ScanQueue
  readonly #meters: ValidationMeters
  readonly #log: RejectionLog
  readonly #retried = new RejectedBatches()
  /** Large batches are scanned one at a time, because each holds its decompressed records. */
  #lastLargeScan: Promise<unknown> = Promise.resolve()

  constructor(deps: SchemaValidationDependencies) {
    this.#deps = deps
    this.#queue = new ScanQueue(deps.scheduler)
    this.#meters = new ValidationMeters(deps.metrics)
    this.#log = new RejectionLog({ logger: deps.logger, clock: deps.scheduler }, 'warn')
  }

  /** The verdict is immediate unless the batch waits for the registry, a thread or a later time slice. */
  check(batch: BatchToValidate): Verdict | Promise<Verdict> {
    const verdict = this.#scan(batch, false)
    return verdict instanceof Promise
      ? verdict.then((later) => this.#inSequence(batch, later))
      : this.#inSequence(batch, verdict)
  }

  publish(image: MetadataImage, { topicsDeleted }: MetadataChanges): void {
    for (const { name } of topicsDeleted.values()) if (!image.topics.byName.has(name)) this.#meters.remove(name)
  }

  /** A follower validates too, because it can become the leader before the batch is appended. */
  #scan(batch: BatchToValidate, isCaughtUp: boolean): Verdict | Promise<Verdict> {
    const partition = this.#deps.replicas.partition(batch.topicPartition)
    if (partition === null || partition.role === 'offline') return NOT_HOSTED
    const schemas = this.#deps.schemas()
    if (schemas === null) {
      const message = `Topic ${batch.topicPartition.topic} has schema validation, but this broker does not run the schema registry. Set kavka.schema.registry.enable=true on the broker, or turn the validation off.`
      return this.#reject(batch, 'registry_disabled', { errorCode: ErrorCode.POLICY_VIOLATION, message })
    }
    const scan = new BatchScan(batch, schemas, { inlineBytesMax: this.#deps.batchWorkers.inlineBytesMax, isCaughtUp })
    const conclude = (result: ScanResult | null): Verdict | Promise<Verdict> => {
      if (result === null) return NOT_HOSTED
      if (result.kind === 'needs-thread')
        return this.#scanLarge(batch, scan, unpackedBytesMax(partition.log.config)).then(conclude)
      this.#meterOf(batch)
        ?.seconds.child(batch.topicPartition.topic)
        .add(scan.spentMs / 1000)
      return this.#verdictOf(batch, result, schemas)
    }
    const result = this.#queue.run(scan)
    return result instanceof Promise ? result.then(conclude) : conclude(result)
  }

  /** Resolves with null if the node is stopping. */
  #scanLarge({ records }: BatchToValidate, scan: BatchScan, decompressedBytesMax: number): Promise<ScanResult | null> {
    const task = { kind: 'decompress', decompressedBytesMax } as const
    const job = { batch: records, task, owner: 'schema validation', weightBytes: records.length }
    const scanned = this.#lastLargeScan.then(async () => {
      const finished = await this.#deps.batchWorkers.run(job)
      if (finished === null) return null
      if (finished.result.kind === 'malformed') return finished.result
      scan.resume(finished.result.bytes)
      return this.#queue.run(scan)
    })
    this.#lastLargeScan = scanned.catch(() => {})
    return scanned
  }

  #verdictOf(
    batch: BatchToValidate,
    result: Exclude<ScanResult, { kind: 'needs-thread' }>,
    schemas: RecordSchemas,
  ): Verdict | Promise<Verdict> {
    const { topic } = batch.topicPartition
    switch (result.kind) {
      case 'valid':
        this.#meterOf(batch)
          ?.records.child(topic)
          .add(Math.max(0, batchRecordCount(batch.records, 0)))
        return null
      case 'needs-catch-up':
        this.#meterOf(batch)?.catchUps.child(topic).add()
        return this.#afterCatchUp(batch, schemas)
      case 'malformed':
        return this.#reject(batch, 'malformed_batch', result.fault)
      case 'too-slow': {
        const message = `Schema validation of the batch for topic ${topic} took more than ${SCAN_MS_MAX} ms. Send smaller batches.`
        return this.#reject(batch, 'too_slow', { errorCode: ErrorCode.MESSAGE_TOO_LARGE, message })
      }
      case 'invalid': {
        const first = result.violations[0]!
        const message = `Record ${first.batchIndex} of the batch failed the schema validation of topic ${topic}. ${first.message}`
        return this.#reject(batch, first.reason, {
          errorCode: ErrorCode.INVALID_RECORD,
          message,
          recordErrors: result.violations,
        })
      }
    }
  }

  async #afterCatchUp(batch: BatchToValidate, schemas: RecordSchemas): Promise<Verdict> {
    const problem = await new Promise<string | null>((resolve) => {
      const timer = this.#deps.scheduler.after(CATCH_UP_MS_MAX, () =>
        resolve(`no response within ${CATCH_UP_MS_MAX} ms`),
      )
      void schemas.catchUp().then((outcome) => {
        timer.cancel()
        resolve(outcome)
      })
    })
    if (problem === null) return this.#scan(batch, true)
    // The schema may well be registered, so the error must be one that every producer retries.
    const message = `Unable to validate the records for topic ${batch.topicPartition.topic}, because the schema registry is unavailable: ${problem}`
    return this.#reject(batch, 'registry_unavailable', { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS, message })
  }

  /** The log accepts any sequence number from a new producer, so a later batch must not overtake a retried one. */
  #inSequence({ topicPartition, records }: BatchToValidate, verdict: Verdict): Verdict {
    const producerId = batchProducerId(records, 0)
    const partition = this.#deps.replicas.partition(topicPartition)
    if (producerId < 0 || partition?.role !== 'leader' || partition.log.knowsProducer(producerId)) return verdict
    const producer = `${topicPartitionName(topicPartition)} ${partition.leaderEpoch} ${producerId}`
    const batch = { producerEpoch: batchProducerEpoch(records, 0), firstSequence: batchBaseSequence(records, 0) }
    const nowMs = this.#deps.scheduler.monotonicMs()
    const errorCode = this.#retried.answerTo(producer, batch, ErrorCode.NONE, nowMs)
    if (errorCode !== ErrorCode.NONE) {
      return (
        verdict ?? { errorCode, message: 'An earlier batch of this producer is still waiting for schema validation.' }
      )
    }
    if (verdict?.errorCode === ErrorCode.NOT_ENOUGH_REPLICAS) this.#retried.note(producer, batch, nowMs)
    return verdict
  }

  #reject(batch: BatchToValidate, reason: RejectionReason, rejection: SchemaRejection): SchemaRejection {
    const { topic, partition } = batch.topicPartition
    this.#meterOf(batch)?.rejections.child(topic, reason).add()
    // Clients such as librdkafka show only the error code, so the operator needs the reason here.
    this.#log.write({ topic, partition, reason, error: rejection.message }, 'Schema validation rejected a batch')
    return rejection
  }

  /** Null if the topic was deleted during the validation, so that its series are not recreated. */
  #meterOf({ topicPartition }: BatchToValidate): ValidationMeters | null {
    return this.#deps.image().topics.byName.has(topicPartition.topic) ? this.#meters : null
  }
}
