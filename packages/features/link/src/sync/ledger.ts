/** The entries of one kind that a link owns or must remember. The metadata log stores them. */
import { ledgerKey, ledgerOf, succeedsLink } from '@kavka/controller'
import type { AccessRequest, LedgerEntry, LedgerKind, LedgerMark, LedgerValues } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import { chunksOf } from '../attempts.ts'
import { changeLink } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'

export const ENTRIES_PER_REQUEST = 500

export class Ledger<Kind extends LedgerKind, Entry extends LedgerValues[Kind] = LedgerValues[Kind]> {
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #kind: Kind

  constructor(ports: LinkPorts, link: LinkRecord, kind: Kind) {
    this.#ports = ports
    this.#link = link
    this.#kind = kind
  }

  get entries(): Entry[] {
    return ledgerOf(this.#ports.image().links, this.#link.linkId).values(this.#kind) as Entry[]
  }

  has(entry: Entry, { linkId } = this.#link): boolean {
    return ledgerOf(this.#ports.image().links, linkId).has(this.#entryOf(entry))
  }

  /**
   * Lists the missing entries, the adoptable ones, and those that another link could delete. A reversed link lists all
   * entries of its source, which has copied them from this cluster.
   */
  async compare(
    theirs: readonly Entry[],
    ours: readonly Entry[],
    isAdoptable?: (entry: Entry) => boolean,
  ): Promise<{ missing: Entry[]; obsolete: Entry[] }> {
    const { isReversed } = this.#link
    const present = new Set(ours.map((one) => this.#keyOf(one)))
    const isMissing = (one: Entry): boolean => !present.has(this.#keyOf(one))
    const unlisted = theirs.filter((one) => !this.has(one))
    await this.add(
      unlisted.filter(
        (one) => isReversed || isMissing(one) || this.#sharers(one).length > 0 || isAdoptable?.(one) === true,
      ),
    )
    return { missing: theirs.filter(isMissing), obsolete: this.#except(theirs) }
  }

  isOfOtherSource(entry: Entry): boolean {
    return this.#sharers(entry).some(({ sourceClusterId }) => sourceClusterId !== this.#link.sourceClusterId)
  }

  /** Leaves entries to the links of other sources that list them. Returns the rest, which this link must delete. */
  async releaseShared(obsolete: readonly Entry[]): Promise<Entry[]> {
    await this.remove(obsolete.filter((one) => this.isOfOtherSource(one)))
    // Two links can release an entry at the same time.
    const own = obsolete.filter((one) => !this.isOfOtherSource(one))
    await this.add(own.filter((one) => !this.has(one)))
    return own
  }

  /** Replaces the entries, or those that `isReplaced` selects. Writes only the difference. */
  async set(entries: readonly Entry[], isReplaced: (stored: Entry) => boolean = () => true): Promise<void> {
    await this.add(entries.filter((one) => !this.has(one)))
    await this.remove(this.#except(entries).filter(isReplaced))
  }

  add(entries: readonly Entry[]): Promise<void> {
    return this.#write(entries, false)
  }

  remove(entries: readonly Entry[]): Promise<void> {
    return this.#write(entries, true)
  }

  /** Sends the request that creates or deletes listed ACLs or quotas. A deletion also removes them from the ledger. */
  apply(effect: 'create' | 'delete', entries: readonly Entry[], request: AccessRequest): Promise<void> {
    const { linkId, version } = this.#link
    return changeLink(this.#ports, linkId, {
      kind: 'access',
      version,
      request,
      entries: entries.map((one) => this.#entryOf(one)),
      isRemoved: effect === 'delete',
    })
  }

  #except(entries: readonly Entry[]): Entry[] {
    const keys = new Set(entries.map((one) => this.#keyOf(one)))
    return this.entries.filter((one) => !keys.has(this.#keyOf(one)))
  }

  #sharers(entry: Entry): LinkRecord[] {
    return [...this.#ports.image().links.byId.values()].filter(
      (other) =>
        other.linkId !== this.#link.linkId &&
        (other.state !== 'ended' || !succeedsLink(this.#link, other)) &&
        !(this.#link.isReversed && this.#hasStoppedCopying(other)) &&
        this.has(entry, other),
    )
  }

  #hasStoppedCopying({ copiesAcls, copiesQuotas }: LinkRecord): boolean {
    return this.#kind === 'acl' ? !copiesAcls : this.#kind === 'quota' && !copiesQuotas
  }

  async #write(entries: readonly Entry[], isRemoved: boolean): Promise<void> {
    for (const chunk of chunksOf(entries, ENTRIES_PER_REQUEST))
      await changeLink(this.#ports, this.#link.linkId, {
        kind: 'entries',
        entries: chunk.map((one) => this.#entryOf(one)),
        isRemoved,
      })
  }

  #keyOf(value: Entry): string {
    return ledgerKey(this.#entryOf(value))
  }

  #entryOf(value: Entry): LedgerEntry {
    return { kind: this.#kind, value } as LedgerEntry
  }
}

/** The names that have one mark in a link's ledger. */
export class MarkedNames {
  readonly #ledger: Ledger<'mark'>
  readonly #mark: LedgerMark

  constructor(ports: LinkPorts, link: LinkRecord, mark: LedgerMark) {
    this.#ledger = new Ledger(ports, link, 'mark')
    this.#mark = mark
  }

  get entries(): string[] {
    return this.#ledger.entries.filter(({ mark }) => mark === this.#mark).map(({ name }) => name)
  }

  has(name: string, link?: LinkRecord): boolean {
    return this.#ledger.has({ mark: this.#mark, name }, link)
  }

  set(names: readonly string[]): Promise<void> {
    return this.#ledger.set(this.#marked(names), ({ mark }) => mark === this.#mark)
  }

  add(names: readonly string[]): Promise<void> {
    return this.#ledger.add(this.#marked(names))
  }

  remove(names: readonly string[]): Promise<void> {
    return this.#ledger.remove(this.#marked(names))
  }

  #marked(names: readonly string[]): LedgerValues['mark'][] {
    return names.map((name) => ({ mark: this.#mark, name }))
  }
}
