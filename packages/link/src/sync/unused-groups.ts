/**
 * Knows which local groups have had no members since the link began. Their offsets follow the source backwards and into
 * deletion. The offsets of any other group must stay, because they expire in the source after the group has moved.
 */
import { describeShareGroup } from '@kavka/client'
import type { CommittedOffset, KafkaClient, ListedGroup } from '@kavka/client'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { FIRST_ASSIGNMENT_EPOCH, hasMembers, isShareGroup } from '../source/group-offsets.ts'
import { Ledger } from './ledger.ts'

interface GroupEntry {
  readonly groupId: string
  /**
   * A share group's assignment epoch. Other groups do not reveal past members, so they have the link's version, which
   * changes with a pause.
   */
  readonly epoch: number
}

export class UnusedGroups {
  readonly #local: KafkaClient
  readonly #linkVersion: number
  readonly #ledger: Ledger<GroupEntry>
  readonly #used: Ledger<string>
  readonly #topics: Ledger<readonly [groupId: string, topic: string]>

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#local = ports.local
    this.#linkVersion = link.version
    this.#ledger = new Ledger(ports, link, 'group')
    this.#used = new Ledger(ports, link, 'used-group')
    this.#topics = new Ledger(ports, link, 'group-topic')
  }

  /** For a reversal: the earlier members of these groups do not count. */
  async adopt(groups: readonly ListedGroup[]): Promise<void> {
    const entries = []
    for (const group of groups) entries.push(await this.#entryOf(group))
    await this.#ledger.add(entries)
  }

  /** For a `recopy`, which deletes the only evidence of consumers that assign their own partitions: their commits. */
  markUsed(groups: readonly ListedGroup[]): Promise<void> {
    return this.#used.add(groups.map(({ groupId }) => groupId))
  }

  /** Lists a share group of the source and its topics. Its offsets have no leader epoch that marks them as copies. */
  async claim({ groupId }: ListedGroup, offsets: readonly CommittedOffset[]): Promise<void> {
    const entry = { groupId, epoch: FIRST_ASSIGNMENT_EPOCH }
    if (!this.#ledger.has(entry)) await this.#ledger.add([entry])
    await this.#topics.add(topicEntries(groupId, offsets).filter((one) => !this.#topics.has(one)))
  }

  /** Omits the offsets that an operator has set for a topic that the share group does not read in the source. */
  claimed(group: ListedGroup, offsets: readonly CommittedOffset[]): CommittedOffset[] {
    return offsets.filter(({ topic }) => !isShareGroup(group) || this.#topics.has([group.groupId, topic]))
  }

  /** Call it after the offsets have been deleted. */
  async release(group: ListedGroup, offsets: readonly CommittedOffset[]): Promise<void> {
    if (isShareGroup(group)) await this.#topics.remove(topicEntries(group.groupId, offsets))
  }

  /** A listed group that is seen with members counts as used from then on. */
  async check(group: ListedGroup): Promise<boolean> {
    if (!isShareGroup(group) && this.#used.has(group.groupId)) return false
    if (group.protocolType === '') return true
    const entry = await this.#entryOf(group)
    if (!this.#ledger.has(entry)) return false
    if (!(await hasMembers(this.#local, group))) return true
    await this.#ledger.remove([entry])
    return false
  }

  async #entryOf(group: ListedGroup): Promise<GroupEntry> {
    const { groupId } = group
    const described = isShareGroup(group) ? await describeShareGroup(this.#local, groupId) : null
    return { groupId, epoch: described?.assignmentEpoch ?? this.#linkVersion }
  }
}

function topicEntries(groupId: string, offsets: readonly CommittedOffset[]) {
  return Array.from(new Set(offsets.map(({ topic }) => topic)), (topic) => [groupId, topic] as const)
}
