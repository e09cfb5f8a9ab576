/**
 * The committed offsets that this cluster had at a reversal. The source's offsets replace them, but not later commits.
 * Leader epochs cannot tell the two apart, because a consumer that reads old records commits their old epochs.
 */
import type { CommittedOffset, ListedGroup } from '@kavka/client'
import type { LedgerValues, LinkedPartition } from '@kavka/controller'
import { topicPartitionName, UNCHANGED_COPY_EPOCH } from '@kavka/protocol'
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { isShareGroup } from '../source/group-offsets.ts'
import { Ledger } from './ledger.ts'

export interface FormerGroup {
  readonly group: ListedGroup
  readonly isActive: boolean
  readonly offsets: readonly CommittedOffset[]
}

type Entry = LedgerValues['offset']

/** Use one instance for one round or command. */
export class FormerOffsets {
  readonly #ledger: Ledger<'offset'>
  readonly #entries: ReadonlyMap<string, Entry>

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#ledger = new Ledger(ports, link, 'offset')
    this.#entries = new Map(this.#ledger.entries.filter(isFormer).map((one) => [keyOf(one.groupId, one), one]))
  }

  /** Replaces what an earlier attempt has stored for these topics. `UnusedGroups` decides for share groups. */
  async store(topics: ReadonlySet<string>, groups: readonly FormerGroup[]): Promise<void> {
    const entries = groups
      .filter(({ group }) => !isShareGroup(group))
      .flatMap(({ group: { groupId }, isActive, offsets }) =>
        offsets.map(({ topic, partition, offset, leaderEpoch }): Entry => ({
          reason: 'former',
          groupId,
          isActive,
          topic,
          partition,
          offset,
          leaderEpoch,
        })),
      )
    await this.#ledger.set(entries, (one) => isFormer(one) && topics.has(one.topic))
  }

  /** `source` is absent if the source has no offset for the partition. */
  isReplaceable(groupId: string, record: LinkedPartition, local: CommittedOffset, source?: CommittedOffset): boolean {
    const entry = this.#entries.get(keyOf(groupId, local))
    if (entry?.leaderEpoch !== local.leaderEpoch || record.history.replacedEpoch === null) return false
    // The group has stayed here, unless it commits in the source. Its members were then left over from a crash.
    if (entry.isActive && source?.leaderEpoch === UNCHANGED_COPY_EPOCH) return false
    return local.offset === entry.offset || local.offset === Math.min(entry.offset, record.history.rewind!.offset)
  }

  /** Call it after copies have replaced these offsets. */
  release(groupId: string, partitions: readonly TopicPartition[]): Promise<void> {
    return this.#ledger.remove(partitions.flatMap((one) => this.#entries.get(keyOf(groupId, one)) ?? []))
  }
}

function isFormer({ reason }: Entry): boolean {
  return reason === 'former'
}

function keyOf(groupId: string, partition: TopicPartition): string {
  return `${topicPartitionName(partition)} ${groupId}`
}
