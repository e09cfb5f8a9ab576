/**
 * FindCoordinator 0–6: returns the leader of the internal topic partition that owns a key.
 *
 * v0 supports only groups. v1 adds key types and an error message, v4 batched keys (KIP-699), v5 TRANSACTION_ABORTABLE
 * (KIP-890, never returned) and v6 share groups (KIP-932).
 * The first request creates the internal topic and waits up to one second for it. A partition without a leader returns
 * COORDINATOR_NOT_AVAILABLE, which clients retry. As in Kafka, the error persists while there are fewer brokers than
 * the replication factor, and the broker logs the reason. A single-broker cluster is exempt
 * (`topic-creation/single-broker.ts`).
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { Encodable, FindCoordinatorRequest, FindCoordinatorResponse } from '@kavka/protocol'
import type { RequestContext } from '@kavka/network'
import { INTERNAL_TOPICS } from '../../internal-topics/internal-topics.ts'
import type { CoordinatorPermission as Asked, KeyOwners } from '../../internal-topics/internal-topics.ts'
import type { May } from '../../security/permission.ts'
import type { TopicCreation } from '../../topic-creation/topic-creation.ts'
import { addressOf } from '../../metadata/cluster-view.ts'
import type { ApiHandler, HandlerResult } from '../handler.ts'
import type { GroupServices } from './group-services.ts'

export interface FindCoordinatorServices extends Pick<GroupServices, 'image'>, KeyOwners {
  readonly topicCreation: Pick<TopicCreation, 'create'>
}

type Coordinator = Encodable<FindCoordinatorResponse['coordinators'][number]>

const SEVERAL_KEYS_FROM = 4

export const findCoordinatorHandler: ApiHandler<
  FindCoordinatorRequest,
  FindCoordinatorResponse,
  FindCoordinatorServices,
  Asked
> = {
  apiKey: ApiKey.FindCoordinator,
  versions: [0, 6],
  handle(request, context, services, may) {
    const missing = missingTopic(request, context, services, may)
    const answered = (): HandlerResult<FindCoordinatorResponse> => answer(request, context, services, may)
    return missing === null ? answered() : services.topicCreation.create([missing]).then(answered)
  },
}

/** Returns the internal topic that must be created first, or null if it exists or every key is rejected. */
function missingTopic(
  { keyType, key, coordinatorKeys }: FindCoordinatorRequest,
  context: RequestContext,
  services: FindCoordinatorServices,
  may: May<Asked>,
): string | null {
  const { apiVersion } = context
  const image = services.image()
  const topic = INTERNAL_TOPICS.find((one) => one.keyType === keyType)
  if (topic === undefined || image.topics.byName.has(topic.name)) return null
  const keys = apiVersion >= SEVERAL_KEYS_FROM ? coordinatorKeys : [key]
  return keys.some((one) => topic.rejectionOf(one, { apiVersion, may }) === null) ? topic.name : null
}

function answer(
  request: FindCoordinatorRequest,
  context: RequestContext,
  services: FindCoordinatorServices,
  may: May<Asked>,
): HandlerResult<FindCoordinatorResponse> {
  if (context.apiVersion >= SEVERAL_KEYS_FROM) {
    const coordinators = Array.from(new Set(request.coordinatorKeys), (key) =>
      find(request.keyType, key, context, services, may),
    )
    return { kind: 'response', body: { coordinators } }
  }
  const { errorCode, errorMessage, nodeId, host, port } = find(request.keyType, request.key, context, services, may)
  return { kind: 'response', body: { errorCode, errorMessage, nodeId, host, port } }
}

function find(
  keyType: number,
  key: string,
  context: RequestContext,
  services: FindCoordinatorServices,
  may: May<Asked>,
): Coordinator {
  const topic = INTERNAL_TOPICS.find((one) => one.keyType === keyType)
  if (topic === undefined) return notFound(key, ErrorCode.INVALID_REQUEST, `Unknown coordinator type: ${keyType}`)
  const image = services.image()
  const partition = topic.rejectionOf(key, { apiVersion: context.apiVersion, may }) ?? topic.partitionOf(key, services)
  if (typeof partition !== 'number') return notFound(key, partition.errorCode, partition.errorMessage)
  const leader = image.topics.byName.get(topic.name)?.partitions[partition]?.leader ?? null
  const address = leader === null ? null : addressOf(image, leader, context.listener)
  if (address === null) return notFound(key, ErrorCode.COORDINATOR_NOT_AVAILABLE)
  const { nodeId, host, port } = address
  return { key, errorCode: ErrorCode.NONE, errorMessage: null, nodeId, host, port }
}

function notFound(key: string, errorCode: number, errorMessage: string | null = null): Coordinator {
  return { key, errorCode, errorMessage, nodeId: -1, host: '', port: -1 }
}
