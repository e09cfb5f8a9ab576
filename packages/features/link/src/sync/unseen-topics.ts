/** Stores the names under which the source can hide topics, because a failover cannot ask for them. */
import type { LinkRecord } from '@kavka/protocol'
import { topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { hiddenNames, topicAclsOf } from '../source/hidden-names.ts'
import type { Source } from '../source/source.ts'
import { MarkedNames } from './ledger.ts'

/** Kafka logs each denial, so a probe is repeated sooner only if the ACLs have changed. */
const PROBE_INTERVAL_MS = 60_000

export class UnseenTopics {
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #ledger: MarkedNames
  #lastProbe = { acls: '', timeMs: -Infinity }

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#ports = ports
    this.#link = link
    this.#ledger = new MarkedNames(ports, link, 'hidden-name')
  }

  get names(): string[] {
    return this.#withoutCopy(this.#ledger.entries).toSorted()
  }

  async refresh(source: Source): Promise<void> {
    const acls = await topicAclsOf(source)
    const probe = { acls: JSON.stringify(acls), timeMs: this.#ports.scheduler.monotonicMs() }
    if (probe.acls === this.#lastProbe.acls && probe.timeMs < this.#lastProbe.timeMs + PROBE_INTERVAL_MS) return
    await this.#ledger.set(await hiddenNames(this.#link, source, acls))
    this.#lastProbe = probe
  }

  #withoutCopy(names: readonly string[]): string[] {
    if (names.length === 0) return []
    const copied = new Set(topicsOf(this.#ports.image(), this.#link).map(({ name }) => name))
    return names.filter((name) => !copied.has(name))
  }
}
