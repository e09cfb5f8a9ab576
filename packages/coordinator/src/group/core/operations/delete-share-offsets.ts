import { ErrorCode } from '@kavka/protocol'
import type { ErrorCodeResult } from '../../group-coordinator-api.ts'
import type { ShareOffsetsDeleted, ShareOffsetsDeletion, ShareOffsetsToDelete } from '../../share-groups-api.ts'
import { emptyShareGroup } from '../share/empty-share-group.ts'
import { writeDeleting, writeForgotten } from '../share/share-state.ts'
import type { GroupOperation } from '../operation.ts'

/**
 * Runs before the share coordinator deletes topic state of an empty group. Topics without state are omitted from the
 * result.
 */
export const deleteShareOffsets: GroupOperation<ShareOffsetsToDelete, ShareOffsetsDeletion> = {
  refused: (errorCode) => ({ errorCode, errorMessage: null, partitions: new Map(), stateEpoch: 0 }),
  run(context, { correlation, request, batch }) {
    const found = emptyShareGroup(context, request)
    if (found.kind === 'refused') {
      batch.reply(correlation, {
        errorCode: found.errorCode,
        errorMessage: found.errorMessage,
        partitions: new Map(),
        stateEpoch: 0,
      })
      return
    }
    const { byName } = context.image().topics
    const topicIds = new Set(request.topicNames.flatMap((name) => byName.get(name)?.id ?? []))
    const partitions = writeDeleting(context, batch, found.group, topicIds)
    batch.reply(correlation, {
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      partitions,
      stateEpoch: found.group.epoch,
    })
  },
}

/**
 * Runs after the share coordinator has deleted the state. Topics that a member has started reading again are kept.
 * Nothing is written for a dead group, because a record would recreate it.
 */
export const shareOffsetsDeleted: GroupOperation<ShareOffsetsDeleted, ErrorCodeResult> = {
  refused: (errorCode) => ({ errorCode }),
  run(context, { correlation, request, batch }) {
    const group = context.table.get(request.groupId)
    if (group?.type === 'share' && !group.isDead)
      writeForgotten(
        batch,
        group,
        new Set([...request.topicIds].filter((topicId) => group.state.deleting.has(topicId))),
      )
    batch.reply(correlation, { errorCode: ErrorCode.NONE })
  },
}
