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
    const current = this.#relevant(problems)
      .slice(0, PROBLEMS_MAX)
      .map((one) => ({ ...one, message: one.message.slice(0, MESSAGE_LENGTH_MAX) }))
    // A round that has failed as a whole shows nothing about single topics and groups.
    const isPartial = problems.some(({ name }) => name === null)
    const names = new Set(current.map(({ name }) => name))
    await this.#ledger.set(current, (one) => one.subject === subject && (!isPartial || names.has(one.name)))
  }

  /** Returns the problems of the topics and groups that have no `current` one. */
  except(current: readonly LinkProblem[]): LinkProblem[] {
    return this.#relevant(this.#link.state === 'ended' ? [] : this.#ledger.entries)
      .filter((stored) => !current.some(({ subject, name }) => subject === stored.subject && name === stored.name))
      .map((one) => ({ ...one, message: `At the last contact with the source: ${one.message}` }))
  }

  /** `AbsentTopics` has the topics without a copy. */
  #relevant(problems: readonly LinkProblem[]): LinkProblem[] {
    if (problems.length === 0) return []
    const topics = topicsOf(this.#ports.image(), this.#link)
    const linked = new Set(topics.flatMap(({ name, state }) => (state === 'linked' ? name : [])))
    return problems.filter(({ subject, name }) => subject !== 'topics' || name === null || linked.has(name))
  }
}
