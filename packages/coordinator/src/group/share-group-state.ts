/**
 * Sends a share group's requests to the share coordinators. Deletions wait for earlier initializations, even across a
 * coordinator failover. Otherwise a deleted group could leave state behind.
 */
import { startInSlices } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { SharePartitionKey } from '../share/state/share-state-store.ts'
import type { ShareStateClient } from '../share/state/share-state-client.ts'
import type { StateError, StateSummary } from '../share/state/share-state-requests.ts'
import * as operations from './core/operations/index.ts'
import type { GroupRequestContext } from './group-coordinator-api.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { ShareStateToForget, TopicPartitionSet } from './share-groups-api.ts'

/** One result per requested partition. */
export type PartitionResults<Result> = ReadonlyMap<Uuid, ReadonlyMap<number, Result>>

export interface ShareGroupStateDependencies {
  readonly groups: GroupCoordinator
  readonly scheduler: Scheduler
  readonly state: Pick<ShareStateClient, 'initialize' | 'delete' | 'summarize'>
}

interface Requester {
  readonly client: GroupRequestContext
  readonly groupId: string
}

const UNKNOWN_START: StateError = { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: null }

/** An initialization in flight needs several times the memory of the state that it creates. */
const INITIALIZING_PARTITIONS_MAX = 2_000

export class ShareGroupState {
  readonly #deps: ShareGroupStateDependencies
  /** The initializations in flight, by group. */
  readonly #beginning = new Map<string, Promise<unknown>>()
  /** The number of partitions in the initializations that have been admitted. */
  #initializingCount = 0
  /** The initializations that wait for admission, in order of arrival. Empty unless the limit is reached. */
  readonly #waiting = new Set<() => void>()

  constructor(deps: ShareGroupStateDependencies) {
    this.#deps = deps
  }

  /**
   * Resolves when the group coordinator has recorded the results. `startOffsetOf` returns null if the offset is not
   * available yet.
   */
  async initialize(
    requester: Requester,
    asked: ShareStateToForget,
    startOffsetOf: (key: SharePartitionKey) => number | null | Promise<number | null>,
  ): Promise<PartitionResults<StateError>> {
    const { groupId } = requester
    const { state, groups } = this.#deps
    const initializeOne = async (key: SharePartitionKey, stateEpoch: number): Promise<StateError> => {
      // An earlier group with this ID left state behind. Delete that state and start in the next epoch.
      if (stateEpoch !== asked.stateEpoch) await state.delete({ key, stateEpoch: stateEpoch - 1 })
      const startOffset = await startOffsetOf(key)
      return startOffset === null ? UNKNOWN_START : state.initialize({ key, stateEpoch, startOffset })
    }
    const begun = this.#whenAdmitted(asked.partitions, () => this.#ask(requester, asked, initializeOne)).then(
      async (results) => {
        await groups.run(operations.shareStateInitialized, requester.client, {
          groupId,
          initialized: partitionsWith(results, ErrorCode.NONE),
        })
        return results
      },
    )
    const beginning = Promise.all([this.#beginning.get(groupId), begun])
    this.#beginning.set(groupId, beginning)
    const results = await begun
    if (this.#beginning.get(groupId) === beginning) this.#beginning.delete(groupId)
    return results
  }

  /** Resolves when the group's pending initializations have completed. Returns null if there are none. */
  whenBegun(groupId: string): Promise<unknown> | null {
    return this.#beginning.get(groupId) ?? null
  }

  async forget(requester: Requester, asked: ShareStateToForget): Promise<PartitionResults<StateError>> {
    await this.whenBegun(requester.groupId)
    return this.#ask(requester, asked, (key, stateEpoch) => this.#deps.state.delete({ key, stateEpoch }))
  }

  summarize(groupId: string, partitions: TopicPartitionSet): Promise<PartitionResults<StateSummary>> {
    return each(this.#deps.scheduler, groupId, partitions, (key) => this.#deps.state.summarize(key))
  }

  async #whenAdmitted<Result>(partitions: TopicPartitionSet, start: () => Promise<Result>): Promise<Result> {
    const count = partitions.values().reduce((sum, { length }) => sum + length, 0)
    if (this.#initializingCount < INITIALIZING_PARTITIONS_MAX) this.#initializingCount += count
    else
      await new Promise<void>((resolve) => {
        this.#waiting.add(() => {
          this.#initializingCount += count
          resolve()
        })
      })
    try {
      return await start()
    } finally {
      this.#initializingCount -= count
      for (const admit of this.#waiting) {
        if (this.#initializingCount >= INITIALIZING_PARTITIONS_MAX) break
        this.#waiting.delete(admit)
        admit()
      }
    }
  }

  async #ask(
    requester: Requester,
    { stateEpoch, partitions }: ShareStateToForget,
    ask: (key: SharePartitionKey, stateEpoch: number) => Promise<StateError>,
  ): Promise<PartitionResults<StateError>> {
    const results = await each(this.#deps.scheduler, requester.groupId, partitions, (key) => ask(key, stateEpoch))
    const fenced = partitionsWith(results, ErrorCode.FENCED_STATE_EPOCH)
    const laterEpoch = fenced.size === 0 ? null : await this.#epochBeyond(requester, stateEpoch, fenced)
    if (laterEpoch === null) return results
    const again = await each(this.#deps.scheduler, requester.groupId, fenced, (key) => ask(key, laterEpoch))
    return new Map(
      Array.from(results, ([topicId, ofTopic]) => [topicId, new Map([...ofTopic, ...(again.get(topicId) ?? [])])]),
    )
  }

  async #epochBeyond(
    { client, groupId }: Requester,
    askedEpoch: number,
    fenced: TopicPartitionSet,
  ): Promise<number | null> {
    const summaries = [...(await this.summarize(groupId, fenced)).values()].flatMap((ofTopic) => [...ofTopic.values()])
    const stateEpoch = summaries.reduce((max, summary) => Math.max(max, summary.stateEpoch), -Infinity)
    return (await this.#deps.groups.run(operations.passShareState, client, { groupId, askedEpoch, stateEpoch }))
      .stateEpoch
  }
}

function partitionsWith(results: PartitionResults<StateError>, errorCode: number): TopicPartitionSet {
  const found = Array.from(results, ([topicId, ofTopic]) => {
    return [
      topicId,
      [...ofTopic].flatMap(([partition, result]) => (result.errorCode === errorCode ? [partition] : [])),
    ] as const
  })
  return new Map(found.filter(([, partitions]) => partitions.length > 0))
}

async function each<Result>(
  scheduler: Scheduler,
  groupId: string,
  partitions: TopicPartitionSet,
  ask: (key: SharePartitionKey) => Promise<Result>,
): Promise<PartitionResults<Result>> {
  const keys = [...partitions].flatMap(([topicId, numbers]) =>
    numbers.map((partition) => ({ groupId, topicId, partition })),
  )
  const results = await startInSlices(scheduler, keys, ask)
  let next = 0
  return new Map(
    Array.from(partitions, ([topicId, numbers]) => [
      topicId,
      new Map(numbers.map((partition) => [partition, results[next++]!])),
    ]),
  )
}
