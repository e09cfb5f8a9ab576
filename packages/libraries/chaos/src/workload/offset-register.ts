import { errorName } from '@kavka/protocol'
import { isDefinite } from '../history/definite-errors.ts'
import { errorOf } from './broker-client.ts'
import { countError } from './client-process.ts'
import type { ClientProcess, WorkloadContext } from './client-process.ts'
import { CoordinatorClient } from './coordinator-client.ts'
import { pauseMs } from '../waiting.ts'

const EVERY_MS = 60
const NO_GENERATION = -1

export interface RegisterOptions {
  readonly group: string
  readonly partition: number
}

/** Sequentially commits unique offsets for a group without members. */
export class OffsetCommitter implements ClientProcess {
  readonly #options: RegisterOptions
  readonly #context: WorkloadContext
  readonly #client: CoordinatorClient
  #stopped = false
  #next = 0

  constructor(options: RegisterOptions, context: WorkloadContext) {
    this.#options = options
    this.#context = context
    this.#client = new CoordinatorClient(options.group, context)
  }

  stop(): void {
    this.#stopped = true
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      try {
        await this.#client.connect()
        await this.#commit()
      } catch (error) {
        countError(this.#context, errorOf(error))
        this.#client.forget()
      }
      await pauseMs(EVERY_MS * this.#context.slowdown * (0.5 + this.#context.random()))
    }
    this.#client.forget()
  }

  async #commit(): Promise<void> {
    const { history, view } = this.#context
    const { group, partition } = this.#options
    const offset = this.#next++
    const operation = history.invoke({
      f: 'commit',
      process: `commit ${registerOf(this.#options)}`,
      register: registerOf(this.#options),
      offset,
    })
    let error: string
    try {
      const { topics } = await this.#client.request('OffsetCommit', 8, {
        groupId: group,
        generationIdOrMemberEpoch: NO_GENERATION,
        memberId: '',
        topics: [
          {
            name: view.topic,
            partitions: [
              { partitionIndex: partition, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: '' },
            ],
          },
        ],
      })
      error = errorName(topics[0]!.partitions[0]!.errorCode)
      if (error === 'NONE') return operation.ok()
      countError(this.#context, `commit ${error}`)
    } catch (thrown) {
      error = errorOf(thrown)
    }
    this.#client.forget()
    return isDefinite(error) ? operation.fail(error) : operation.info(error)
  }
}

/** Polls the committed offset. */
export class OffsetReader implements ClientProcess {
  readonly #options: RegisterOptions
  readonly #context: WorkloadContext
  readonly #client: CoordinatorClient
  #stopped = false

  constructor(options: RegisterOptions, context: WorkloadContext) {
    this.#options = options
    this.#context = context
    this.#client = new CoordinatorClient(options.group, context)
  }

  stop(): void {
    this.#stopped = true
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      await this.read()
      await pauseMs(EVERY_MS * this.#context.slowdown * (0.5 + this.#context.random()))
    }
    this.#client.forget()
  }

  /** Returns true if the coordinator responded. */
  async read(): Promise<boolean> {
    const { history, view } = this.#context
    const { group, partition } = this.#options
    try {
      await this.#client.connect()
      const operation = history.draft({
        f: 'committed',
        process: `read ${registerOf(this.#options)}`,
        register: registerOf(this.#options),
        offset: -1,
      })
      const { groups } = await this.#client.request('OffsetFetch', 8, {
        groups: [{ groupId: group, topics: [{ name: view.topic, partitionIndexes: [partition] }] }],
        requireStable: false,
      })
      const answer = groups[0]!
      const found = answer.topics[0]?.partitions[0]
      const error = errorName(answer.errorCode !== 0 ? answer.errorCode : (found?.errorCode ?? 0))
      if (error === 'NONE' && found !== undefined) {
        operation.ok({ offset: found.committedOffset })
        return true
      }
      countError(this.#context, `offset fetch ${error}`)
    } catch (error) {
      countError(this.#context, errorOf(error))
    }
    this.#client.forget()
    return false
  }
}

function registerOf({ group, partition }: RegisterOptions): string {
  return `${group}/${partition}`
}
