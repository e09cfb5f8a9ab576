/** The source's topics that have no copy. The metadata log stores them, so that a failover can name them. */
import type { LinkProblem, LinkRecord } from '@kavka/protocol'
import { discardedTopicsOf, topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { hiddenAmong } from '../source/hidden-topics.ts'
import { scopeOf } from '../source/link-scope.ts'
import type { Source } from '../source/source.ts'
import { lateFirstRecords } from './empty-topics.ts'
import { MarkedNames } from './ledger.ts'

const DISCARDED = 'It is not copied again yet'
const IN_TRASH = `${DISCARDED}. \`kavka topic restore\` returns the former copy from the trash`
const HIDDEN =
  "The link's principal lacks Describe on the topic in the source, so it is not copied. Grant it, or use --exclude-topics"
const UNCOPIED = 'The source had this topic at the last contact, but the link has not copied it'

export class AbsentTopics {
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #uncopied: MarkedNames
  /** The discarded topics that a round has copied again, or found missing in the source. See `awaitsRecopy`. */
  readonly #replaced: MarkedNames

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#ports = ports
    this.#link = link
    this.#uncopied = new MarkedNames(ports, link, 'uncopied-topic')
    this.#replaced = new MarkedNames(ports, link, 'replaced-topic')
  }

  /** Runs a round, and stores the topics that it has failed to create. */
  async track(source: Source, round: () => Promise<LinkProblem[]>): Promise<LinkProblem[]> {
    const discarded = discardedTopicsOf(this.#ports.image(), this.#link)
    const problems = await round()
    const named = new Set(problems.map(({ name }) => name))
    for (const name of await this.hidden(source, discarded))
      if (!named.has(name)) problems.push({ subject: 'topics', name, message: HIDDEN })
    const failed = new Set(problems.flatMap(({ name }) => name ?? []))
    await this.#uncopied.set(this.#withoutCopy([...failed]))
    await this.#replaced.set(discarded.filter(({ name }) => !failed.has(name)).map(({ topicId }) => topicId))
    return problems
  }

  /** The topics that still need a copy, but that the source no longer shows. */
  hidden(source: Source, discarded = discardedTopicsOf(this.#ports.image(), this.#link)): Promise<string[]> {
    const awaited = discarded.filter(({ topicId }) => !this.#replaced.has(topicId)).map(({ name }) => name)
    const known = this.#withoutCopy([...new Set([...awaited, ...this.#uncopied.entries])])
    const { byName } = this.#ports.image().topics
    return hiddenAmong(
      source,
      known.filter((name) => !byName.has(name)),
    )
  }

  /** `explained` are the problems of the last round, which name the causes. */
  problems(explained: readonly LinkProblem[]): LinkProblem[] {
    const image = this.#ports.image()
    const discarded = new Map(
      discardedTopicsOf(image, this.#link)
        .filter(({ topicId, name }) => !this.#replaced.has(topicId) && !image.topics.byName.has(name))
        .map(({ topicId, name }) => [name, image.trash.has(topicId) ? IN_TRASH : DISCARDED]),
    )
    const named = new Set([...discarded.keys(), ...explained.map(({ name }) => name)])
    const uncopied = this.#withoutCopy(this.#uncopied.entries.filter((name) => !named.has(name)))
    return [
      ...lateFirstRecords(this.#ports, this.#link),
      ...Array.from(discarded, ([name, message]) => ({ subject: 'topics', name, message }) as const),
      ...uncopied.map((name) => ({ subject: 'topics', name, message: UNCOPIED }) as const),
    ]
  }

  #withoutCopy(names: readonly string[]): string[] {
    if (names.length === 0) return []
    const scope = scopeOf(this.#link)
    const topics = topicsOf(this.#ports.image(), this.#link)
    const linked = new Set(topics.filter(({ state }) => state === 'linked').map(({ name }) => name))
    return names.filter((name) => scope.topic(name) && !linked.has(name))
  }
}
