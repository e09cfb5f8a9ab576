/** Holds one Produce request, and what its stages have decided so far. */
import type { TopicImage } from '@kavka/controller'
import type { RequestContext } from '@kavka/network'
import type { ProduceRequest } from '@kavka/protocol'
import type { AppendEntry, AppendResult } from '@kavka/replication'
import type { BatchToValidate } from '../../schema-validation/batch-scan.ts'
import type { May } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import type { BatchRejection } from './client-batch.ts'
import type { CheckedOnThread } from './record-checks.ts'

const TOPIC_ID_VERSION_MIN = 13

export type ProducePermission = 'Write TransactionalId' | 'Write Topic'
export type TopicRequest = ProduceRequest['topicData'][number]

export class ProduceState {
  readonly request: ProduceRequest
  readonly context: RequestContext
  readonly services: BrokerServices
  readonly may: May<ProducePermission>
  /** Each partition of the request has an element, in order. Null means that its batch is in `entries`. */
  rejections: (BatchRejection | null)[] = []
  /** The batches to append, in request order. */
  entries: AppendEntry[] = []
  /** The entries for topics with schema validation, each with its index in `rejections`. */
  unvalidated: { readonly entry: AppendEntry; readonly rules: BatchToValidate['rules']; readonly at: number }[] | null =
    null
  /** The record checks that threads started before their entries were next in order. */
  earlyChecks: Map<AppendEntry, Promise<CheckedOnThread> | undefined> | null = null
  /** The time that threads have spent on the request. */
  threadMs = 0
  /** Resolves with one result for each entry. Null if nothing is appended. */
  results: Promise<readonly AppendResult[]> | null = null

  constructor(request: ProduceRequest, context: RequestContext, services: BrokerServices, may: May<ProducePermission>) {
    this.request = request
    this.context = context
    this.services = services
    this.may = may
  }

  get usesTopicIds(): boolean {
    return this.context.apiVersion >= TOPIC_ID_VERSION_MIN
  }

  find({ topicId, name }: TopicRequest): TopicImage | undefined {
    const { byId, byName } = this.services.image().topics
    return this.usesTopicIds ? byId.get(topicId) : byName.get(name)
  }

  /** Call this only while `entries` is empty. */
  rejectAll(errorCode: number): void {
    const rejection = { errorCode, message: null }
    this.rejections = this.request.topicData.flatMap(({ partitionData }) => partitionData.map(() => rejection))
  }
}
