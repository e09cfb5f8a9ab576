/** A group runs one topology, so an instance with a changed topology waits until the old instances have left. */
import { describeStreamsGroup } from '@kavka/client'
import type { Environment } from '../base/environment.ts'
import { isFencedMember } from './group-problems.ts'

const RETRY_MS = 1_000
const LOG_INTERVAL_MS = 60_000
/** The last member can leave between a rejection and the description of the group. */
const EMPTY_REJECTIONS_MAX = 3

export class TopologyWait {
  readonly #environment: Environment
  #loggedMs = -Infinity
  #emptyRejections = 0

  constructor(environment: Environment) {
    this.#environment = environment
  }

  /** Returns the time until the next join. Throws `rejection` if waiting cannot help, as on Apache Kafka. */
  async afterRejection(rejection: unknown): Promise<number> {
    const { admin, settings, scheduler, logger, waitsForOldInstances } = this.#environment
    const { members } = await describeStreamsGroup(admin, settings.applicationId).catch((error: unknown) => {
      if (isFencedMember(error)) return { members: [] }
      throw error
    })
    this.#emptyRejections = members.length === 0 ? this.#emptyRejections + 1 : 0
    if (this.#emptyRejections >= EMPTY_REJECTIONS_MAX) throw rejection
    if (members.length === 0 || scheduler.monotonicMs() - this.#loggedMs < LOG_INTERVAL_MS) return RETRY_MS
    this.#loggedMs = scheduler.monotonicMs()
    const hosts = [...new Set(members.map(({ clientHost }) => clientHost))].join(', ')
    logger.warn(
      `Group ${settings.applicationId} has another topology. This instance processes nothing until the instances ` +
        `with that topology have stopped (${members.length} left, on ${hosts})`,
    )
    waitsForOldInstances()
    return RETRY_MS
  }
}
