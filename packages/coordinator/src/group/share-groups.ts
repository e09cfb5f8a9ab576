/**
 * Share group operations that involve both coordinators. The group coordinator knows the assigned partitions, and the
 * share coordinator stores their progress. The group coordinator records each request before sending it, and records
 * the result afterwards.
 */
import type { Logger } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { SharePartitionKey } from '../share/state/share-state-store.ts'
import { ENDED } from '../share/state/core/share-state.ts'
import type { StateError, StateSummary } from '../share/state/share-state-requests.ts'
import * as operations from './core/operations/index.ts'
import type { ErrorCodeResult, GroupRequestContext } from './group-coordinator-api.ts'
import { ShareGroupState } from './share-group-state.ts'
import type { PartitionResults, ShareGroupStateDependencies } from './share-group-state.ts'
import type {
  ShareGroupHeartbeatResult,
  ShareGroupHeartbeatInput,
  ShareOffsetsDeletion,
  ShareStateToForget,
  ShareStateToInitialize,
  TopicPartitionSet,
} from './share-groups-api.ts'

export type { PartitionResults } from './share-group-state.ts'

export interface ShareGroupsDependencies extends ShareGroupStateDependencies {
  readonly logger: Logger
}

/** Offsets by topic id and partition. */
export type ShareOffsets = ReadonlyMap<Uuid, ReadonlyMap<number, number>>

export interface AlteredShareOffsets extends ErrorCodeResult {
  readonly errorMessage: string | null
  readonly partitions: PartitionResults<StateError>
}

export interface DeletedShareOffsets extends Omit<ShareOffsetsDeletion, 'partitions' | 'stateEpoch'> {
  /** Omits topics for which the group had no offsets. */
  readonly topics: ReadonlyMap<Uuid, StateError>
}

const UNDECIDED_OFFSET = -1
const FIRST_OFFSET = 0
/** The state epoch of a partition that is unknown to the share coordinator. */
const NOTHING_KEPT = 0

export class ShareGroups {
  readonly #deps: ShareGroupsDependencies
  readonly #state: ShareGroupState

  constructor(deps: ShareGroupsDependencies) {
    this.#deps = deps
    this.#state = new ShareGroupState(deps)
  }

  /** Responds immediately. New partitions are assigned after the share coordinator has initialized them. */
  async heartbeat(client: GroupRequestContext, request: ShareGroupHeartbeatInput): Promise<ShareGroupHeartbeatResult> {
    const answer = await this.#deps.groups.run(operations.shareGroupHeartbeat, client, request)
    if (answer.stateToInitialize !== null) void this.#begin(client, request.groupId, answer.stateToInitialize)
    return answer
  }

  async #begin(client: GroupRequestContext, groupId: string, asked: ShareStateToInitialize): Promise<void> {
    const results = await this.#state.initialize({ client, groupId }, asked, (key) =>
      this.#beginningOf(key, asked.added),
    )
    this.#warnOfFailures(groupId, results)
  }

  /**
   * A partition added to a consumed topic starts at offset 0, regardless of the reset policy, so that its early records
   * are not skipped.
   */
  async #beginningOf(key: SharePartitionKey, added: TopicPartitionSet): Promise<number | null> {
    if (added.get(key.topicId)?.includes(key.partition) !== true) return UNDECIDED_OFFSET
    const { errorCode, stateEpoch, leaderEpoch } = await this.#deps.state.summarize(key)
    if (errorCode !== ErrorCode.NONE) return null
    return stateEpoch === NOTHING_KEPT || leaderEpoch === ENDED ? FIRST_OFFSET : UNDECIDED_OFFSET
  }

  #warnOfFailures(groupId: string, results: PartitionResults<StateError>): void {
    const refused = [...results.values()]
      .flatMap((ofTopic) => [...ofTopic.values()])
      .find(({ errorCode }) => errorCode !== ErrorCode.NONE)
    if (refused !== undefined)
      this.#deps.logger.warn(
        { groupId, ...refused },
        'The share coordinator failed to initialize some partitions of the share group',
      )
  }

  /** Deletes an empty group and all its share state. */
  async deleteGroup(client: GroupRequestContext, groupId: string): Promise<number> {
    const { errorCode: refused, shareState } = await this.#deps.groups.run(operations.deleteGroup, client, { groupId })
    if (shareState === null) return refused
    const forgotten = await this.#forget(client, groupId, shareState)
    const failure = forgotten.values().find((result) => result.errorCode !== ErrorCode.NONE)
    // Another coordinator has restarted the group. The client's retry finds out its current state.
    const errorCode =
      failure?.errorCode === ErrorCode.FENCED_STATE_EPOCH
        ? ErrorCode.NOT_COORDINATOR
        : (failure?.errorCode ?? ErrorCode.NONE)
    return (await this.#deps.groups.run(operations.endShareGroup, client, { groupId, errorCode })).errorCode
  }

  /** Partitions must exist. */
  async alterOffsets(
    client: GroupRequestContext,
    groupId: string,
    offsets: ShareOffsets,
    assignmentEpoch?: number,
  ): Promise<AlteredShareOffsets> {
    const partitions = new Map(Array.from(offsets, ([topicId, ofTopic]) => [topicId, [...ofTopic.keys()]]))
    // Wait for earlier initializations. Their results would be mistaken for the result of this request, and a member
    // could start consuming before the new offsets are stored.
    const begun = this.#state.whenBegun(groupId)
    if (begun !== null) await begun
    const { errorCode, errorMessage, stateEpoch } = await this.#deps.groups.run(operations.alterShareOffsets, client, {
      groupId,
      partitions,
      assignmentEpoch,
    })
    if (errorCode !== ErrorCode.NONE) return { errorCode, errorMessage, partitions: new Map() }
    const startOffsetOf = ({ topicId, partition }: SharePartitionKey): number => offsets.get(topicId)!.get(partition)!
    const results = await this.#state.initialize({ client, groupId }, { stateEpoch, partitions }, startOffsetOf)
    this.#warnOfFailures(groupId, results)
    return { errorCode, errorMessage, partitions: results }
  }

  async deleteOffsets(
    client: GroupRequestContext,
    groupId: string,
    topicNames: readonly string[],
    assignmentEpoch?: number,
  ): Promise<DeletedShareOffsets> {
    const { errorCode, errorMessage, ...asked } = await this.#deps.groups.run(operations.deleteShareOffsets, client, {
      groupId,
      topicNames,
      assignmentEpoch,
    })
    if (errorCode !== ErrorCode.NONE || asked.partitions.size === 0)
      return { errorCode, errorMessage, topics: new Map() }
    const topics = await this.#forget(client, groupId, asked)
    const topicIds = new Set(
      [...topics].flatMap(([topicId, result]) => (result.errorCode === ErrorCode.NONE ? [topicId] : [])),
    )
    await this.#deps.groups.run(operations.shareOffsetsDeleted, client, { groupId, topicIds })
    return { errorCode, errorMessage, topics }
  }

  /** A null `asked` selects all partitions that have state for the group. */
  async describeOffsets(
    groupId: string,
    asked: TopicPartitionSet | null,
  ): Promise<ErrorCodeResult & { readonly partitions: PartitionResults<StateSummary> }> {
    const { errorCode, partitions } =
      asked === null
        ? await this.#deps.groups.read(operations.keptShareState, { groupId })
        : { errorCode: ErrorCode.NONE, partitions: asked }
    return { errorCode, partitions: await this.#state.summarize(groupId, partitions) }
  }

  /** Returns the first error of each topic. A deleted topic counts as success. */
  async #forget(
    client: GroupRequestContext,
    groupId: string,
    asked: ShareStateToForget,
  ): Promise<ReadonlyMap<Uuid, StateError>> {
    const results = await this.#state.forget({ client, groupId }, asked)
    return new Map(
      Array.from(results, ([topicId, ofTopic]) => {
        const failure = ofTopic
          .values()
          .find(({ errorCode }) => errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        return [topicId, failure ?? { errorCode: ErrorCode.NONE, errorMessage: null }]
      }),
    )
  }
}
