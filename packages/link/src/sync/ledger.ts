/** The entries of one kind that a link owns or must remember. The metadata log stores them. */
import { succeedsLink } from '@kavka/controller'
import type { AccessRequest } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import { chunksOf } from '../attempts.ts'
import { changeLink } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'

export const ENTRIES_PER_REQUEST = 500

type EntryKind =
  | 'acl'
  | 'quota'
  | 'group'
  | 'used-group'
  | 'group-topic'
  | 'group-setting'
  | 'followed-group'
  | 'former-offset'
  | 'truncated-offset'
  | 'deleted-offsets'
  | 'uncopied-topic'
  | 'replaced-topic'
  | 'failed-subject'
  | 'failure'
  | 'emptied-topic'
  | 'warning'
  | 'upstream'
  | 'chained-topic'
  | 'hidden-name'

export class Ledger<Entry> {
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #prefix: string

  constructor(ports: LinkPorts, link: LinkRecord, kind: EntryKind) {
    this.#ports = ports
    this.#link = link
    this.#prefix = `${kind} `
  }

  get entries(): Entry[] {
    return [...(this.#ports.image().links.entries.get(this.#link.linkId)?.keys() ?? [])]
      .filter((text) => text.startsWith(this.#prefix))
      .map((text) => JSON.parse(text.slice(this.#prefix.length)) as Entry)
  }

  has(entry: Entry, { linkId } = this.#link): boolean {
    return this.#ports.image().links.entries.get(linkId)?.has(this.#textOf(entry)) === true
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
    const present = new Set(ours.map((one) => this.#textOf(one)))
    const isMissing = (one: Entry): boolean => !present.has(this.#textOf(one))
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

  /** Writes only the difference. */
  async set(entries: readonly Entry[]): Promise<void> {
    await this.add(entries.filter((one) => !this.has(one)))
    await this.remove(this.#except(entries))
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
      entries: entries.map((one) => this.#textOf(one)),
      isRemoved: effect === 'delete',
    })
  }

  #except(entries: readonly Entry[]): Entry[] {
    const texts = new Set(entries.map((one) => this.#textOf(one)))
    return this.entries.filter((one) => !texts.has(this.#textOf(one)))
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
    return this.#prefix === 'acl ' ? !copiesAcls : this.#prefix === 'quota ' && !copiesQuotas
  }

  async #write(entries: readonly Entry[], isRemoved: boolean): Promise<void> {
    for (const chunk of chunksOf(entries, ENTRIES_PER_REQUEST))
      await changeLink(this.#ports, this.#link.linkId, {
        kind: 'entries',
        entries: chunk.map((one) => this.#textOf(one)),
        isRemoved,
      })
  }

  #textOf(entry: Entry): string {
    return this.#prefix + JSON.stringify(entry)
  }
}
