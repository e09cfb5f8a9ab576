/**
 * Knows which local groups have had no members since the link began. Their offsets follow the source backwards and into
 * deletion. The offsets of any other group must stay, because they expire in the source after the group has moved.
 */
import { describeShareGroup } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { hasMembers, isShareGroup } from '../source/group-offsets.ts'
import { Ledger } from './ledger.ts'

/** A share group's assignment epoch rises only while it has members. */
const FIRST_ASSIGNMENT_EPOCH = 1

interface GroupEntry {
  readonly groupId: string
  /** Null unless it is a share group. */
  readonly assignmentEpoch: number | null
}

export class UnusedGroups {
  readonly #local: KafkaClient
  readonly #ledger: Ledger<GroupEntry>

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#local = ports.local
    this.#ledger = new Ledger(ports, link, 'group')
  }

  /** For a reversal: the earlier members of these groups do not count. */
  async adopt(groups: readonly ListedGroup[]): Promise<void> {
    const entries = []
    for (const group of groups) entries.push(await this.#entryOf(group))
    await this.#ledger.add(entries)
  }

  /** Lists a share group of the source. Its offsets have no leader epoch that marks them as copies. */
  async claim({ groupId }: ListedGroup): Promise<void> {
    const entry = { groupId, assignmentEpoch: FIRST_ASSIGNMENT_EPOCH }
    if (!this.#ledger.has(entry)) await this.#ledger.add([entry])
  }

  /** A listed group that is seen with members counts as used from then on. */
  async check(group: ListedGroup): Promise<boolean> {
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
    return { groupId, assignmentEpoch: described?.assignmentEpoch ?? null }
  }
}
