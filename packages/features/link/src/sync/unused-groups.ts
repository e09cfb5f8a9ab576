/**
 * Knows which local groups have not run here. Their offsets are copies, which follow the source backwards too. No
 * leader epoch marks the start offsets of a share group, so the ledger lists it with its assignment epoch, which rises
 * when the group gets a member.
 */
import { describeShareGroup } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { FIRST_ASSIGNMENT_EPOCH, isShareGroup } from '../source/group-offsets.ts'
import { Ledger, MarkedNames } from './ledger.ts'

export class UnusedGroups {
  readonly #local: KafkaClient
  readonly #ledger: Ledger<'group'>
  readonly #used: MarkedNames

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#local = ports.local
    this.#ledger = new Ledger(ports, link, 'group')
    this.#used = new MarkedNames(ports, link, 'used-group')
  }

  /** For a reversal: the earlier members of these share groups do not count. */
  async adopt(groups: readonly ListedGroup[]): Promise<void> {
    const entries = []
    for (const { groupId } of groups.filter(isShareGroup))
      entries.push({ groupId, epoch: (await describeShareGroup(this.#local, groupId)).assignmentEpoch })
    await this.#ledger.add(entries)
  }

  /** For a `recopy`, which deletes the only evidence of consumers that assign their own partitions: their commits. */
  markUsed(groups: readonly ListedGroup[]): Promise<void> {
    return this.#used.add(groups.filter((group) => !isShareGroup(group)).map(({ groupId }) => groupId))
  }

  /** Call it before copying the start offsets of a share group. */
  async claim({ groupId }: ListedGroup): Promise<void> {
    const entry = { groupId, epoch: FIRST_ASSIGNMENT_EPOCH }
    if (!this.#ledger.has(entry)) await this.#ledger.add([entry])
  }

  /** Whether the link has copied this share group, which may have run here since. */
  isClaimed({ groupId }: ListedGroup): boolean {
    return this.#ledger.has({ groupId, epoch: FIRST_ASSIGNMENT_EPOCH })
  }

  /** A consumer group gets a protocol type from its first member. */
  async check(group: ListedGroup): Promise<boolean> {
    if (!isShareGroup(group)) return group.protocolType === '' && !this.#used.has(group.groupId)
    const { members, assignmentEpoch } = await describeShareGroup(this.#local, group.groupId)
    return members.length === 0 && this.#ledger.has({ groupId: group.groupId, epoch: assignmentEpoch })
  }
}
