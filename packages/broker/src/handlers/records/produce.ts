/**
 * Produce 3–13: appends one batch per partition and reports errors per partition. With acks=0 there is no response, and
 * any error closes the connection.
 * The append starts before the handler returns, so a connection's requests are appended in order. A request whose
 * topics are all unknown waits for fresh metadata, and later requests of its connection wait behind it. The same holds
 * for a request that waits for schema validation, or for a thread to check a large compressed batch.
 * v7 adds zstd (KIP-110), v8 record errors (KIP-467), v10 the current leader in error responses (KIP-951) and v11
 * TRANSACTION_ABORTABLE. v12 adds partitions to the transaction implicitly (KIP-890). v13 uses topic IDs (KIP-516).
 */
import { failure } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { ApiKey, batchRecordCount, ErrorCode, isInternalTopic, REST_PROXY_STATE_TOPIC } from '@kavka/protocol'
import type { Encodable, ProduceRequest, ProduceResponse, TopicPartition, Uuid } from '@kavka/protocol'
import type { AppendEntry, AppendResult } from '@kavka/replication'
import type { TopicImage } from '@kavka/controller'
import { deliveryDelayMs } from '@kavka/coordinator'
import type { RequestContext } from '@kavka/network'
import { appendInOrder } from './append-in-order.ts'
import { CheckedAppend } from './checked-append.ts'
import type { StartedAppend } from './checked-append.ts'
import { checkClientBatch } from './client-batch.ts'
import type { BatchRejection } from './client-batch.ts'
import { deliveryAfterRetention } from './delivery-after-retention.ts'
import { expectedOfAppends } from '../../meters/expected-errors.ts'
import type { BatchToValidate } from '../../schema-validation/batch-scan.ts'
import { topicSchemaRules } from '../../schema-validation/schema-validation.ts'
import type { ApiHandler, HandlerResult } from '../handler.ts'
import type { May } from '../../security/permission.ts'
import { leaderIdAndEpoch, NodeEndpoints } from '../node-endpoints.ts'
import type { BrokerServices } from '../services.ts'
import { isUnknown } from '../unknown-topics.ts'

type PartitionResponse = Encodable<ProduceResponse['responses'][number]['partitionResponses'][number]>
type TopicRequest = ProduceRequest['topicData'][number]

const TOPIC_ID_VERSION_MIN = 13
const CURRENT_LEADER_VERSION_MIN = 10
type Asked = 'Write TransactionalId' | 'Write Topic'

/** The client id with which Kafka's own admin tools may write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client'

export const produceHandler: ApiHandler<ProduceRequest, ProduceResponse, BrokerServices, Asked> = {
  apiKey: ApiKey.Produce,
  versions: [3, 13],
  handle(request, context, services, may) {
    const produce = new Produce(request, context, services, may)
    const { acks } = request
    if (acks !== -1 && acks !== 0 && acks !== 1) return produce.rejectAll(ErrorCode.INVALID_REQUIRED_ACKS)
    if (!produce.mayUseTransactionalId()) return produce.rejectAll(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
    const { waitingProduces } = services
    const waits = () =>
      waitingProduces.enter(context.connectionId, () => appendOnceKnown(request, context, services, may))
    const isBehind = waitingProduces.has(context.connectionId)
    // An earlier request may be fetching the metadata that this one lacks.
    if (isBehind && !produce.areAllKnown) return waits()
    produce.prepare()
    if (produce.areAllUnknown) return waits()
    if (isBehind) {
      produce.checkEarly()
      return waitingProduces.enter(context.connectionId, async () => appendOnceValidated(produce))
    }
    const begun = appendOnceValidated(produce)
    if (!(begun instanceof Promise)) return begun.answer
    return waitingProduces.enter(context.connectionId, () => begun)
  },
}

interface BegunAppend {
  readonly answer: HandlerResult<ProduceResponse> | Promise<HandlerResult<ProduceResponse>>
}

function appendOnceValidated(produce: Produce): BegunAppend | Promise<BegunAppend> {
  const validating = produce.validateSchemas()
  return validating === null ? produce.append() : validating.then(() => produce.append())
}

/** Resolves when the append has begun. */
async function appendOnceKnown(
  request: ProduceRequest,
  context: RequestContext,
  services: BrokerServices,
  may: May<Asked>,
): Promise<BegunAppend> {
  const first = new Produce(request, context, services, may)
  first.prepare()
  if (!first.areAllUnknown) return appendOnceValidated(first)
  const standing = await services.metadata.catchUp()
  const produce = new Produce(request, context, services, may)
  produce.prepare()
  if (!produce.areAllUnknown || standing === 'current') return appendOnceValidated(produce)
  return { answer: new Produce(request, context, services, may).rejectAll(ErrorCode.NOT_LEADER_OR_FOLLOWER) }
}

/** Executes one request, from validation to response. Partitions are indexed in request order. */
class Produce {
  readonly #request: ProduceRequest
  readonly #context: RequestContext
  readonly #services: BrokerServices
  readonly #may: May<Asked>
  readonly #checkedAppend: CheckedAppend
  #entries: AppendEntry[] = []
  /** The entries for topics with schema validation, each with its index in `#rejections`. */
  #unvalidated:
    | { readonly entry: AppendEntry; readonly rules: BatchToValidate['rules']; readonly at: number }[]
    | null = null
  /** For each partition, the reason for rejecting it, or null if it is appended. */
  readonly #rejections: (BatchRejection | null)[] = []
  readonly #errorCodes: number[] = []

  constructor(request: ProduceRequest, context: RequestContext, services: BrokerServices, may: May<Asked>) {
    this.#request = request
    this.#context = context
    this.#services = services
    this.#may = may
    this.#checkedAppend = new CheckedAppend({
      checks: services.recordChecks,
      connectionId: context.connectionId,
      append: (entries) => this.#appendEntries(entries),
    })
  }

  mayUseTransactionalId(): boolean {
    const { transactionalId } = this.#request
    return transactionalId === null || this.#may('Write TransactionalId', transactionalId)
  }

  rejectAll(errorCode: number): HandlerResult<ProduceResponse> {
    const rejection = { errorCode, message: null }
    for (const { partitionData } of this.#request.topicData) {
      for (let index = 0; index < partitionData.length; index++) this.#rejections.push(rejection)
    }
    return this.answer([])
  }

  /** Validates every partition and collects the batches to append. */
  prepare(): void {
    for (const topic of this.#request.topicData) this.#prepareTopic(topic)
  }

  /**
   * Whether every partition in the request is unknown. Only such a request waits for metadata, for two reasons. Known
   * partitions must not be delayed. The timing of an authorization error must not reveal whether a topic exists.
   */
  get areAllUnknown(): boolean {
    return this.#rejections.length > 0 && this.#rejections.every((rejection) => isUnknown(rejection?.errorCode))
  }

  get areAllKnown(): boolean {
    return this.#request.topicData.every((topic) => {
      const partitions = this.#find(topic)?.partitions.length ?? 0
      return topic.partitionData.every(({ index }) => index < partitions)
    })
  }

  checkEarly(): void {
    this.#checkedAppend.checkEarly(this.#entries)
  }

  /** Removes the batches that fail schema validation. Returns null if that is complete, or if no topic has it. */
  validateSchemas(): Promise<void> | null {
    if (this.#unvalidated === null) return null
    const rejected = new Set<AppendEntry>()
    const later: Promise<void>[] = []
    for (const { entry, rules, at } of this.#unvalidated) {
      const apply = (rejection: BatchRejection | null): void => {
        if (rejection === null) return
        this.#rejections[at] = rejection
        rejected.add(entry)
        this.#meterRefusedAppend(entry.topicPartition.topic, rejection.errorCode, entry.records.length)
      }
      const verdict = this.#services.schemaValidation.check({ ...entry, rules })
      if (verdict instanceof Promise) later.push(verdict.then(apply))
      else apply(verdict)
    }
    const remove = (): void => void (this.#entries = this.#entries.filter((entry) => !rejected.has(entry)))
    if (later.length > 0) return Promise.all(later).then(remove)
    remove()
    return null
  }

  append(): BegunAppend | Promise<BegunAppend> {
    if (this.#entries.length === 0) return { answer: this.answer([]) }
    const started = this.#checkedAppend.start(this.#entries)
    return started instanceof Promise ? started.then((later) => this.#begun(later)) : this.#begun(started)
  }

  #begun({ results }: StartedAppend): BegunAppend {
    const { threadMs } = this.#checkedAppend
    return { answer: results.then((all) => (threadMs === 0 ? this.answer(all) : { ...this.answer(all), threadMs })) }
  }

  #appendEntries(entries: readonly AppendEntry[]): Promise<readonly AppendResult[]> {
    const { acks, timeoutMs, transactionalId } = this.#request
    const { replicas, transactionAdmission } = this.#services
    const append = { acks: acks as -1 | 0 | 1, timeoutMs: Math.max(0, timeoutMs), origin: 'client', entries } as const
    const isPlain = transactionalId === null && transactionAdmission.isIdle
    return isPlain ? replicas.append(append) : appendInOrder(append, transactionalId, this.#context, this.#services)
  }

  #find({ topicId, name }: TopicRequest): TopicImage | undefined {
    const { byId, byName } = this.#services.image().topics
    return this.#context.apiVersion >= TOPIC_ID_VERSION_MIN ? byId.get(topicId) : byName.get(name)
  }

  #prepareTopic(topic: TopicRequest): void {
    const byId = this.#context.apiVersion >= TOPIC_ID_VERSION_MIN
    const found = this.#find(topic)
    const name = found?.name ?? topic.name
    const rejection = this.#rejectionOfTopic(name, found !== undefined, byId)
    const rules = rejection === null ? topicSchemaRules(name, this.#services.image()) : null
    for (const { index, records } of topic.partitionData) {
      const checked =
        rejection === null ? this.#checkPartition(name, found!.partitions.length, index, records) : failure(rejection)
      this.#rejections.push(checked.ok ? null : checked.error)
      if (found !== undefined) this.#meterAttempt(name)
      if (!checked.ok) continue
      const entry = appendEntry({ topic: name, partition: index }, byId ? topic.topicId : null, checked.value)
      this.#entries.push(entry)
      if (rules !== null) (this.#unvalidated ??= []).push({ entry, rules, at: this.#rejections.length - 1 })
    }
  }

  #rejectionOfTopic(name: string, exists: boolean, byId: boolean): BatchRejection | null {
    if (!exists && byId) return coded(ErrorCode.UNKNOWN_TOPIC_ID)
    if (!this.#may('Write Topic', name)) return coded(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    if (!exists) return coded(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    if (isInternalTopic(name) && this.#context.clientId !== ADMIN_CLIENT_ID)
      return coded(ErrorCode.INVALID_TOPIC_EXCEPTION)
    // A forged record would move the positions of another user's consumer instance.
    if (name === REST_PROXY_STATE_TOPIC && this.#context.principal.type !== 'Node' && !this.#context.isFromBroker)
      return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, message: `Only brokers can write to the topic ${name}` }
    return null
  }

  #checkPartition(
    topic: string,
    partitions: number,
    index: number,
    records: Buffer | null,
  ): Result<Buffer, BatchRejection> {
    if (index < 0 || index >= partitions) return failure(coded(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
    const checked = checkClientBatch(records, this.#context.apiVersion, this.#request.transactionalId)
    const { replicas, scheduler } = this.#services
    const delayMs = deliveryDelayMs(topic, this.#services.image())
    if (!checked.ok || delayMs === null) return checked
    const config = replicas.partition({ topic, partition: index })?.log.config
    const rejection =
      config === undefined ? null : deliveryAfterRetention(checked.value, delayMs, config, scheduler.wallMs())
    return rejection === null ? checked : failure(rejection)
  }

  #meterAttempt(name: string): void {
    const { topicMeters } = this.#services
    topicMeters.of(name).produceRequests.add()
    topicMeters.all.produceRequests.add()
  }

  /** `results`: one for each entry, in order. */
  answer(results: readonly AppendResult[]): HandlerResult<ProduceResponse> {
    this.#meterResults(results)
    if (this.#request.acks === 0) return this.#unacknowledged(results)
    const endpoints = new NodeEndpoints(this.#services.image(), this.#context.listener)
    let at = 0
    let entry = 0
    const responses = this.#request.topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => {
        const rejection = this.#rejections[at++]!
        return rejection === null
          ? this.#appended(index, results[entry++]!, endpoints)
          : this.#refused(index, rejection)
      }),
    }))
    return { kind: 'response', body: { responses, nodeEndpoints: endpoints.list() }, errorCodes: this.#errorCodes }
  }

  /** With acks=0, closing the connection is the only way to report an error. */
  #unacknowledged(results: readonly AppendResult[]): HandlerResult<ProduceResponse> {
    const failed =
      this.#rejections.find((rejection) => rejection !== null) ?? results.find(({ errorCode }) => errorCode !== 0)
    if (failed === undefined) return { kind: 'no-response' }
    return { kind: 'close', reason: `a Produce request with acks=0 failed with error code ${failed.errorCode}` }
  }

  #appended(index: number, result: AppendResult, endpoints: NodeEndpoints): PartitionResponse {
    const { errorCode, errorMessage, baseOffset, logAppendTimeMs, logStartOffset, recordErrors, currentLeader } = result
    const response = { index, errorCode, errorMessage, baseOffset, logAppendTimeMs, logStartOffset }
    if (errorCode === ErrorCode.NONE) return response
    this.#errorCodes.push(errorCode)
    const failure = { ...response, recordErrors: wireRecordErrors(recordErrors) }
    if (currentLeader === null || this.#context.apiVersion < CURRENT_LEADER_VERSION_MIN) return failure
    endpoints.add(currentLeader)
    return { ...failure, currentLeader: leaderIdAndEpoch(currentLeader) }
  }

  #refused(index: number, { errorCode, message, recordErrors }: BatchRejection): PartitionResponse {
    this.#errorCodes.push(errorCode)
    const response = { index, errorCode, errorMessage: message, baseOffset: -1 }
    return recordErrors === undefined ? response : { ...response, recordErrors: wireRecordErrors(recordErrors) }
  }

  #meterResults(results: readonly AppendResult[]): void {
    for (let index = 0; index < results.length; index++) {
      const { topicPartition, records } = this.#entries[index]!
      if (results[index]!.errorCode === ErrorCode.NONE) this.#meterAppend(topicPartition.topic, records)
      else this.#meterRefusedAppend(topicPartition.topic, results[index]!.errorCode, records.length)
    }
  }

  #meterAppend(topic: string, records: Buffer): void {
    const { topicMeters } = this.#services
    const count = batchRecordCount(records, 0)
    const meter = topicMeters.known(topic)
    meter?.messagesIn.add(count)
    meter?.bytesIn.add(records.length)
    topicMeters.all.messagesIn.add(count)
    topicMeters.all.bytesIn.add(records.length)
  }

  #meterRefusedAppend(topic: string, errorCode: number, bytes: number): void {
    const { topicMeters } = this.#services
    const meter = topicMeters.known(topic)
    if (!expectedOfAppends.has(errorCode)) {
      meter?.failedProduceRequests.add()
      topicMeters.all.failedProduceRequests.add()
    }
    if (errorCode !== ErrorCode.MESSAGE_TOO_LARGE && errorCode !== ErrorCode.RECORD_LIST_TOO_LARGE) return
    meter?.bytesRejected.add(bytes)
    topicMeters.all.bytesRejected.add(bytes)
  }
}

function appendEntry(topicPartition: TopicPartition, topicId: Uuid | null, records: Buffer): AppendEntry {
  return { topicPartition, topicId, records }
}

function wireRecordErrors(errors: AppendResult['recordErrors']): NonNullable<PartitionResponse['recordErrors']> {
  return errors.map(({ batchIndex, message }) => ({ batchIndex, batchIndexErrorMessage: message }))
}

function coded(errorCode: number): BatchRejection {
  return { errorCode, message: null }
}
