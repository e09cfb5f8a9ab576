/** Lists, restores and purges deleted topics in the trash of a Kavka cluster. */
import type { KafkaClient, RequestBody, ResponseOf } from '@kavka/client'
import { codecsOf, throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { ListTrashResponse, Uuid } from '@kavka/protocol'

export type TrashListing = Pick<ListTrashResponse, 'retentionMs' | 'topics'>

export interface RestoreRequest {
  readonly topicId: Uuid
  readonly name: string
  readonly allowDataLoss: boolean
  /** The restore continues in the cluster after this time. */
  readonly waitMs: number
  /** Called while transactions that were open at the deletion delay the restore. */
  readonly onOpenTransactions?: () => void
}

export type RestoreOutcome =
  /** `loss` is the reason why records may be missing. */
  | { readonly status: 'restored'; readonly topicId: Uuid; readonly loss: string | null }
  | { readonly status: 'restoring'; readonly loss: string | null }
  | { readonly status: 'failed'; readonly problem: string }
  /** Another request has purged the topic, restored it under another name, or deleted it again. */
  | { readonly status: 'superseded' }

const POLL_INTERVAL_MS = 200
/** The metadata of the contacted broker can lag behind the controller's. */
const METADATA_ATTEMPTS_MAX = 25

const UNSUPPORTED = {
  errorCode: ErrorCode.UNSUPPORTED_VERSION,
  errorMessage: 'This cluster has no trash for deleted topics. The trash requires Kavka 0.3.0 or later on all nodes.',
}

/** Returns errors in the response, because UNKNOWN_TOPIC_ID is final here although it is retriable elsewhere. */
async function requestTrash<Name extends 'ListTrash' | 'RestoreTopic' | 'PurgeTopic'>(
  client: KafkaClient,
  name: Name,
  body: RequestBody<Name>,
  options: { readonly timeoutMs?: number } = {},
): Promise<ResponseOf<Name>> {
  try {
    const response = await client.toController(name, body, {
      ...options,
      errorOf: ({ errorCode }) => (errorCode === ErrorCode.NOT_CONTROLLER ? errorCode : ErrorCode.NONE),
    })
    if (response.errorCode !== ErrorCode.UNSUPPORTED_VERSION || response.errorMessage !== null) return response
  } catch (error) {
    if (!(error instanceof UnsupportedVersionError)) throw error
  }
  return { ...codecsOf(name).response.defaults(), ...UNSUPPORTED }
}

/** Returns why deleted topics do not enter the trash, or null if they do. */
export function trashDisabledReason({ retentionMs }: TrashListing): string | null {
  if (retentionMs > 0) return null
  return 'The trash is disabled. Enable it with `kavka config set broker all kavka.topic.trash.retention.ms=1d`'
}

export async function listTrash(
  client: KafkaClient,
  options: { readonly timeoutMs?: number } = {},
): Promise<TrashListing> {
  const { errorCode, errorMessage, ...listing } = await requestTrash(client, 'ListTrash', {}, options)
  throwUnlessNone(errorCode, errorMessage)
  return listing
}

/** A topic that is not in the trash counts as purged, because the brokers are already erasing it. */
export async function purgeTopic(
  client: KafkaClient,
  topicId: Uuid,
): Promise<{ readonly errorCode: number; readonly errorMessage: string | null }> {
  const { errorCode, errorMessage } = await requestTrash(client, 'PurgeTopic', { topicId })
  const isGone = errorCode === ErrorCode.UNKNOWN_TOPIC_ID || errorCode === ErrorCode.UNSUPPORTED_VERSION
  return { errorCode: isGone ? ErrorCode.NONE : errorCode, errorMessage }
}

/** Rejects with a BrokerError such as TOPIC_ALREADY_EXISTS if the restore cannot start. */
export async function restoreTopic(client: KafkaClient, request: RestoreRequest): Promise<RestoreOutcome> {
  const deadlineMs = client.scheduler.monotonicMs() + request.waitMs
  // The first attempt is always strict, so that the outcome says whether records may be missing.
  const strict = await attemptRestore(client, { ...request, allowDataLoss: false }, deadlineMs)
  const loss = strict.status === 'failed' ? strict.problem : null
  const last = loss !== null && request.allowDataLoss ? await attemptRestore(client, request, deadlineMs) : strict
  if (last.status === 'failed') return last
  if (last.status === 'restoring') return { status: 'restoring', loss }
  const topicId = await restoredTopicId(client, request)
  return topicId === null ? { status: 'superseded' } : { status: 'restored', topicId, loss }
}

async function attemptRestore(
  client: KafkaClient,
  { topicId, name, allowDataLoss, onOpenTransactions }: RestoreRequest,
  deadlineMs: number,
): Promise<{ status: 'ended' } | { status: 'restoring' } | { status: 'failed'; problem: string }> {
  const { errorCode, errorMessage } = await requestTrash(client, 'RestoreTopic', { topicId, name, allowDataLoss })
  throwUnlessNone(errorCode, errorMessage)
  for (; ; await client.pause(POLL_INTERVAL_MS)) {
    const state = (await listTrash(client)).topics.find((topic) => topic.topicId === topicId)
    if (state === undefined) return { status: 'ended' }
    if (state.restore === null) return { status: 'failed', problem: state.problem ?? 'It was deleted again.' }
    if (state.restore.openTransactions > 0) onOpenTransactions?.()
    if (client.scheduler.monotonicMs() >= deadlineMs) return { status: 'restoring' }
  }
}

/** Returns the ID of the restored topic, after waiting briefly until the contacted broker knows the topic. */
async function restoredTopicId(client: KafkaClient, { topicId, name }: RestoreRequest): Promise<Uuid | null> {
  const response = await requestTrash(client, 'RestoreTopic', { topicId, name, allowDataLoss: false })
  if (response.errorCode === ErrorCode.UNKNOWN_TOPIC_ID) return null
  throwUnlessNone(response.errorCode, response.errorMessage)
  const id = response.restoredTopicId
  for (let attempt = 0; attempt < METADATA_ATTEMPTS_MAX; attempt++) {
    await client.refresh([name])
    if (client.cluster.topic(name)?.topicId === id) break
    await client.pause(POLL_INTERVAL_MS)
  }
  return id
}
