/** Runs group and offset handlers against a coordinator with an in-memory log. */
import { Signal, seededRandom, silentLogger } from '@kavka/kernel'
import { emptyImage } from '@kavka/controller'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import {
  apis,
  ErrorCode,
  errorName,
  GROUP_METADATA_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  Writer,
  ZERO_UUID,
} from '@kavka/protocol'
import type { MessageCodec, NodeId, Uuid } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { defaultGroupDefaults, ScriptedReplicas, subscription, topic } from '@kavka/coordinator/testing'
import {
  defaultGroupOptions,
  defaultShareCoordinatorOptions,
  LogBackedGroupCoordinator,
  ShareCoordinator,
  ShareGroups,
  ShareStateClient,
} from '@kavka/coordinator'
import { ANONYMOUS } from '@kavka/network'
import type { RequestContext } from '@kavka/network'
import type { EndOffset } from '../../../inter-broker/end-offsets.ts'
import type { AclOperation, AclResource, Authorizer } from '../../../security/authorizer.ts'
import type { Permission } from '../../../security/permission.ts'
import type { ApiHandler } from '../../handler.ts'
import { answerTo } from '../../request-access.ts'
import type { MetadataStanding } from '../../../lifecycle/metadata-catch-up.ts'
import { joinGroupHandler } from '../join-group.ts'
import { syncGroupHandler } from '../sync-group.ts'

export const ORDERS = 'iJ0hhef6ROGLWYRK633lsg' as Uuid
export const SECRET = '4DU8j8PfR-68nAgze_nQvg' as Uuid
export const UNKNOWN_ID = 'HLhevujsR9mlAaOGr-wVyg' as Uuid

export { topic }

export function imageOf(...topics: TopicImage[]): MetadataImage {
  return {
    ...emptyImage,
    brokers: new Map([
      [
        1 as NodeId,
        {
          id: 1 as NodeId,
          epoch: 1 as never,
          incarnationId: ZERO_UUID,
          rack: null,
          features: new Map(),
          logDirs: [],
          fenced: false,
          inControlledShutdown: false,
          cordonedLogDirs: [],
          endpoints: [{ listener: 'PLAINTEXT', host: 'kavka-1', port: 9092, securityProtocol: 'PLAINTEXT' }],
        },
      ],
    ]),
    topics: { byId: new Map(topics.map((t) => [t.id, t])), byName: new Map(topics.map((t) => [t.name, t])) },
  }
}

export const GROUP_TOPIC = topic(GROUP_METADATA_TOPIC, 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid, 1)
export const SHARE_TOPIC = topic(SHARE_GROUP_STATE_TOPIC, 'AAAAAAAAAAAAAAAAAAAAAg' as Uuid, 1)

export async function setUp(
  options: { deny?: (operation: AclOperation, resource: AclResource) => boolean; groupBytesMax?: number } = {},
) {
  const scheduler = new VirtualScheduler()
  const replicas = new ScriptedReplicas(GROUP_METADATA_TOPIC)
  const world = {
    image: imageOf(GROUP_TOPIC, topic('orders', ORDERS, 2), topic('secret', SECRET, 1)),
    isCurrentBroker: true,
  }
  const groups = new LogBackedGroupCoordinator(
    {
      ...defaultGroupOptions,
      groupInitialRebalanceDelayMs: 0,
      offsetsTopicNumPartitions: 50,
      offsetsCommitTimeoutMs: 5_000,
      offsetsLoadBufferSize: 1_000_000,
      groupBytesMax: (headroom = 1) => (options.groupBytesMax ?? Infinity) * headroom,
    },
    {
      replicas: replicas.asReplicaManager,
      scheduler,
      random: seededRandom(1),
      logger: silentLogger,
      image: () => world.image,
      groupDefaults: () => defaultGroupDefaults,
      isCurrentBroker: () => world.isCurrentBroker,
    },
  )
  replicas.elect(0, 1)
  const share = shareSide(groups, scheduler, world)
  await scheduler.advance(10)
  const created: string[] = []
  const isAllowed = (operation: AclOperation, resource: AclResource): boolean =>
    !(options.deny?.(operation, resource) ?? false)
  const authorizer: Authorizer = {
    authorize: (_, operation, resource) => isAllowed(operation, resource),
    authorizeAny: (_, operation, type) =>
      world.image.topics.byName.keys().some((name) => isAllowed(operation, { type, name })),
  }
  const services = {
    groups,
    scheduler,
    ...share,
    image: () => world.image,
    config: { groupCoordinatorRebalanceProtocols: ['classic', 'consumer'] },
    metadata: { catchUp: async () => 'current' as MetadataStanding },
    topicCreation: { create: async (names: readonly string[]) => void created.push(...names) },
    producerIds: { next: async () => ({ ok: true, value: 4711 }) as const },
    transactions: {
      changesOf: () => new Signal(),
      partitionOf: () => 0,
      describe: () => ({ errorCode: ErrorCode.TRANSACTIONAL_ID_NOT_FOUND }),
      initProducer: async () => ({ errorCode: ErrorCode.PRODUCER_FENCED, producerId: -1, producerEpoch: -1 }),
    },
  }
  /** Calls a handler and checks that its response can be encoded in the given version. */
  async function ask<Request, Response, Asked extends Permission>(
    handler: ApiHandler<Request, Response, typeof services, Asked>,
    apiVersion: number,
    request: Record<string, unknown>,
  ): Promise<Response> {
    const api = apis.get(handler.apiKey)!
    const defaults = (api.requestCodec as MessageCodec<unknown>).defaults() as object
    const result = answerTo(
      handler,
      { ...defaults, ...request } as Request,
      contextOf(handler.apiKey, apiVersion),
      services,
      authorizer,
    )
    let settled: Awaited<typeof result> | null = null
    void Promise.resolve(result).then((value) => (settled = value))
    await scheduler.runUntil(() => settled !== null)
    const answered = settled as Awaited<typeof result> | null
    if (answered?.kind !== 'response') throw new Error('not answered')
    ;(api.responseCodec as MessageCodec<object>).encode(new Writer(), answered.body as object, apiVersion)
    return answered.body as Response
  }
  return { scheduler, replicas, groups, services, ask, created, world }
}

/** Creates the share coordinator of the same broker, with its own log. */
function shareSide(
  groups: LogBackedGroupCoordinator,
  scheduler: VirtualScheduler,
  world: { readonly image: MetadataImage; readonly isCurrentBroker: boolean },
) {
  const stateReplicas = new ScriptedReplicas(SHARE_GROUP_STATE_TOPIC)
  const image = (): MetadataImage => world.image
  const shareCoordinator = new ShareCoordinator(defaultShareCoordinatorOptions, {
    replicas: stateReplicas.asReplicaManager,
    scheduler,
    logger: silentLogger,
    image,
    isCurrentBroker: () => world.isCurrentBroker,
  })
  stateReplicas.elect(0, 1)
  const state = new ShareStateClient({
    nodeId: 1 as NodeId,
    brokers: { request: async () => null },
    coordinator: shareCoordinator,
    scheduler,
    image,
    createStateTopic: async () => {},
  })
  const endOffsets = { of: async () => new Map<string, EndOffset>() }
  return {
    stateReplicas,
    shareCoordinator,
    shareGroups: new ShareGroups({ groups, state, scheduler, logger: silentLogger }),
    endOffsets,
  }
}

export function contextOf(apiKey: number, apiVersion: number): RequestContext {
  return {
    apiKey,
    apiVersion,
    correlationId: 1,
    clientId: 'test',
    listener: 'PLAINTEXT',
    listenerRole: 'broker',
    securityProtocol: 'PLAINTEXT',
    principal: ANONYMOUS,
    connectionId: 'c',
    clientHost: '127.0.0.1',
  }
}

export const JOIN = {
  groupId: 'g',
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: subscription(['orders']) }],
}

/** Creates a stable group with one member. */
export async function member(world: Awaited<ReturnType<typeof setUp>>, version = 9) {
  const joined = await world.ask(joinGroupHandler, 3, JOIN)
  expect(joined.errorCode).toBe(0)
  const assignments = [{ memberId: joined.memberId, assignment: Buffer.from('all') }]
  const synced = await world.ask(syncGroupHandler, 3, {
    groupId: 'g',
    memberId: joined.memberId,
    generationId: joined.generationId,
    assignments,
  })
  expect([synced.errorCode, String(synced.assignment)]).toEqual([0, 'all'])
  return { memberId: joined.memberId, generationId: joined.generationId, version }
}

export const commitOf = (topics: unknown[], extra: Record<string, unknown> = {}) => ({ groupId: 'g', topics, ...extra })
export const orders = (...partitions: [number, number, string?][]) => ({
  name: 'orders',
  topicId: ORDERS,
  partitions: partitions.map(([partitionIndex, committedOffset, committedMetadata]) => ({
    partitionIndex,
    committedOffset,
    committedLeaderEpoch: -1,
    committedMetadata: committedMetadata ?? '',
  })),
})
export const codes = (response: { topics: readonly { partitions: readonly { errorCode: number }[] }[] }) =>
  response.topics.map(({ partitions }) => partitions.map(({ errorCode }) => errorName(errorCode)))
