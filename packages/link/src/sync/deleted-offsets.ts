/** Deletes copied offsets that the source no longer has. Users delete a group so that it reads its topics again. */
import { deleteGroupOffsets, throwUnlessNone } from '@kavka/client'
import type { CommittedOffset, KafkaClient, ListedGroup } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import { offsetsOf } from '../source/group-offsets.ts'

/** Returns nothing for a group that has ever had members or commits here, because its offsets expire in the source. */
export async function offsetsDeletedInSource(
  { local, source }: { readonly local: KafkaClient; readonly source: KafkaClient },
  group: ListedGroup,
  known: readonly CommittedOffset[] | undefined,
  isCopy: (offset: CommittedOffset) => boolean,
): Promise<CommittedOffset[]> {
  const ours = group.protocolType === '' ? await offsetsOf(local, group, true) : []
  if (ours.length === 0 || !ours.every(isCopy)) return []
  const theirs = new Set((known ?? (await offsetsOf(source, group, false))).map(topicPartitionName))
  return ours.filter((one) => !theirs.has(topicPartitionName(one)))
}

export async function deleteOffsets(
  local: KafkaClient,
  groupId: string,
  offsets: readonly CommittedOffset[],
): Promise<void> {
  if (offsets.length > 0)
    for (const errorCode of await deleteGroupOffsets(local, groupId, offsets)) throwUnlessNone(errorCode)
}
