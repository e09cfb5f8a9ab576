import { ErrorCode } from '@kavka/protocol'
import type { ShareOffsetsAlteration, ShareOffsetsToAlter } from '../../share-groups-api.ts'
import { hasShareState } from '../added-bytes.ts'
import { groupBytes, topicBytes } from '../group-bytes.ts'
import { emptyShareGroup } from '../share/empty-share-group.ts'
import { partitionsOf, writeAltering } from '../share/share-state.ts'
import type { GroupOperation } from '../operation.ts'

/** Runs before new offsets are sent to the share coordinator. The group must be empty. */
export const alterShareOffsets: GroupOperation<ShareOffsetsToAlter, ShareOffsetsAlteration> = {
  addedBytes({ groupId, partitions }, table) {
    const group = table.get(groupId)
    let bytes = partitions.size > 0 && group === null ? groupBytes('share', 0) : 0
    for (const [topicId, { length }] of partitions)
      if (!hasShareState(group, topicId)) bytes += topicBytes('share', groupId, length)
    return bytes
  },
  refused: (errorCode) => ({ errorCode, errorMessage: null, stateEpoch: 0 }),
  run(context, { correlation, request, batch, now }) {
    const found = emptyShareGroup(context, request, request.partitions.size > 0 ? batch : null)
    if (found.kind === 'refused') {
      batch.reply(correlation, { errorCode: found.errorCode, errorMessage: found.errorMessage, stateEpoch: 0 })
      return
    }
    const { group, isNew } = found
    if (request.partitions.size > 0) {
      // A new epoch lets the share coordinator recognize retried and stale requests.
      if (!isNew)
        group.change(batch, { kind: 'epoch', value: { epoch: group.epoch + 1, topicsHash: group.topicsHash } })
      writeAltering(batch, group, partitionsOf(request.partitions, context.image()), now)
    }
    batch.reply(correlation, { errorCode: ErrorCode.NONE, errorMessage: null, stateEpoch: group.epoch })
  },
}
