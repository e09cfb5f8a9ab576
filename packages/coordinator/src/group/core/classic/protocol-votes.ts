import { assert, assertPresent } from '@kavka/kernel'
import type { GroupProtocol } from '../../group-coordinator-api.ts'
import { mostVoted } from '../most-voted.ts'

/** Counts the supporters of each protocol, so that a join does not need to scan all members. */
export class ProtocolVotes {
  readonly #supporters = new Map<string, number>()

  add(protocols: readonly GroupProtocol[]): void {
    for (const name of namesOf(protocols)) this.#supporters.set(name, (this.#supporters.get(name) ?? 0) + 1)
  }

  remove(protocols: readonly GroupProtocol[]): void {
    for (const name of namesOf(protocols)) {
      const count = (this.#supporters.get(name) ?? 0) - 1
      assert(count >= 0, 'the supporter count of a protocol must not become negative', { name })
      if (count === 0) this.#supporters.delete(name)
      else this.#supporters.set(name, count)
    }
  }

  anySupportedByAll(protocols: readonly GroupProtocol[], memberCount: number): boolean {
    return protocols.some(({ name }) => (this.#supporters.get(name) ?? 0) === memberCount)
  }

  /** Each member votes for the first protocol in its own list that all members support. */
  select(members: Iterable<{ readonly protocols: readonly GroupProtocol[] }>, memberCount: number): string {
    const votes = Array.from(members, ({ protocols }) => {
      const choice = protocols.find(({ name }) => this.#supporters.get(name) === memberCount)
      assert(choice !== undefined, 'members of a group have a protocol in common')
      return choice.name
    })
    return assertPresent(mostVoted(votes), 'a protocol is selected among members')
  }
}

/** A client may name a protocol twice; it counts once. */
function namesOf(protocols: readonly GroupProtocol[]): Iterable<string> {
  return protocols.length === 1 ? [protocols[0]!.name] : new Set(protocols.map(({ name }) => name))
}
