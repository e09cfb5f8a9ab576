/** The problems of the last rounds that reached the source. They still matter when the source is lost. */
import type { LinkProblem, LinkRecord } from '@kavka/protocol'
import { topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { Ledger } from './ledger.ts'

export const PROBLEMS_MAX = 100
const MESSAGE_LENGTH_MAX = 500

export class StoredFailures {
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #ledger: Ledger<'problem'>

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#ports = ports
    this.#link = link
    this.#ledger = new Ledger(ports, link, 'problem')
  }

  async store(subject: LinkProblem['subject'], problems: readonly LinkProblem[]): Promise<void> {
    const stored = this.#ledger.entries.filter((one) => one.subject === subject)
    const names = new Set(problems.map(({ name }) => name))
    // A round that has failed as a whole shows nothing about single topics and groups.
    const solved = names.has(null) ? [] : stored.filter(({ name }) => !names.has(name))
    const current = this.#relevant(problems).map((one) => ({
      ...one,
      message: one.message.slice(0, MESSAGE_LENGTH_MAX),
    }))
    const isKnown = (one: LinkProblem): boolean => stored.some((other) => isSameFailure(one, other))
    const added = current
      .filter((one) => !isKnown(one))
      .slice(0, Math.max(0, PROBLEMS_MAX - stored.length + solved.length))
    const changed = current.filter((one) => isKnown(one) && !this.#ledger.has(one))
    await this.#ledger.add([...added, ...changed])
    await this.#ledger.remove([
      ...solved,
      ...stored.filter((one) => changed.some((other) => isSameFailure(one, other))),
    ])
  }

  /** Returns the problems that are not among the `current` ones. */
  except(current: readonly LinkProblem[]): LinkProblem[] {
    return this.#relevant(this.#link.state === 'ended' ? [] : this.#ledger.entries)
      .filter((stored) => !current.some((one) => one.subject === stored.subject && isSameFailure(one, stored)))
      .map((one) => {
        const hasNewer = current.some(({ subject, name }) => subject === one.subject && name === one.name)
        return {
          ...one,
          message: `${hasNewer ? 'Before its current problem' : 'At the last contact with the source'}: ${one.message}`,
        }
      })
  }

  /** `AbsentTopics` has the topics without a copy. */
  #relevant(problems: readonly LinkProblem[]): LinkProblem[] {
    if (problems.length === 0) return []
    const topics = topicsOf(this.#ports.image(), this.#link)
    const linked = new Set(topics.flatMap(({ name, state }) => (state === 'linked' ? name : [])))
    return problems.filter(({ subject, name }) => subject !== 'topics' || name === null || linked.has(name))
  }
}

/** The first words name the step, so a failed read of a failing source does not replace a failed copy. */
function isSameFailure(one: LinkProblem, other: LinkProblem): boolean {
  return one.name === other.name && one.message.split(' ', 3).join() === other.message.split(' ', 3).join()
}
