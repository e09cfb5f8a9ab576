/**
 * The committed offsets that were past a truncation of the source when its partition stopped. The source keeps them
 * while their groups are idle. If they have no leader epoch, nothing else shows that they refer to lost records.
 */
import type { CommittedOffset } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { byPartition } from '../source/group-offsets.ts'
import { Ledger } from './ledger.ts'

interface GroupOffsets {
  readonly groupId: string
  readonly offsets: readonly CommittedOffset[]
}

export class TruncatedOffsets {
  readonly #ledger: Ledger<'offset'>

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#ledger = new Ledger(ports, link, 'offset')
  }

  /** Call it before a command changes the offsets. */
  note(groups: readonly GroupOffsets[]): Promise<void> {
    return this.#ledger.add(groups.flatMap(({ groupId, offsets }) => offsets.map((one) => entryOf(groupId, one))))
  }

  has(groupId: string, source: CommittedOffset): boolean {
    return source.leaderEpoch < 0 && this.#ledger.has(entryOf(groupId, source))
  }

  /** Drops the offsets that have changed in the source. An absent one stays, because an ACL can hide it. */
  async prune(sourceGroups: readonly GroupOffsets[]): Promise<void> {
    const entries = this.#ledger.entries.filter(({ reason }) => reason === 'truncated')
    if (entries.length === 0) return
    const current = new Map(sourceGroups.map(({ groupId, offsets }) => [groupId, byPartition(offsets)]))
    await this.#ledger.remove(
      entries.filter((entry) => {
        const source = current.get(entry.groupId)?.get(topicPartitionName(entry))
        return source !== undefined && source.offset !== entry.offset
      }),
    )
  }
}

function entryOf(groupId: string, { topic, partition, offset }: CommittedOffset) {
  return { reason: 'truncated', groupId, topic, partition, offset, leaderEpoch: -1, isActive: false } as const
}
