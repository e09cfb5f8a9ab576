import { ErrorCode } from '@kavka/protocol'
import type { ShareOffsetsChange } from '../../share-groups-api.ts'
import { found } from '../assigned/found-group.ts'
import type { GroupContext } from '../group-context.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import { ShareGroup } from './share-group.ts'

export type EmptyShareGroup =
  | { readonly kind: 'found'; readonly group: ShareGroup; readonly isNew: boolean }
  | { readonly kind: 'refused'; readonly errorCode: number; readonly errorMessage: string }

/**
 * Returns the share group if it is empty, so that its offsets can be changed. If `creationBatch` is given, a missing
 * group is created in that write batch, which allows setting offsets before the first member joins.
 */
export function emptyShareGroup(
  context: GroupContext,
  { groupId, assignmentEpoch }: ShareOffsetsChange,
  creationBatch: WriteBatch | null = null,
): EmptyShareGroup {
  const group = context.table.get(groupId)
  if (group === null && creationBatch !== null)
    return { kind: 'found', group: createShareGroup(context, creationBatch, groupId), isNew: true }
  if (group === null || group.isDead)
    return { kind: 'refused', errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage: `Group ${groupId} not found.` }
  if (group.type !== 'share')
    return {
      kind: 'refused',
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: `Group ${groupId} is not a share group.`,
    }
  if (assignmentEpoch !== undefined && (group.memberCount > 0 || group.target.epoch !== assignmentEpoch))
    return { kind: 'refused', errorCode: ErrorCode.INVALID_UPDATE_VERSION, errorMessage: 'The group has changed.' }
  return group.memberCount === 0
    ? { kind: 'found', group, isNew: false }
    : { kind: 'refused', errorCode: ErrorCode.NON_EMPTY_GROUP, errorMessage: 'The group is not empty.' }
}

function createShareGroup(context: GroupContext, batch: WriteBatch, groupId: string): ShareGroup {
  const group = new ShareGroup(groupId)
  found(context, batch, group)
  group.change(batch, { kind: 'epoch', value: { epoch: group.epoch, topicsHash: group.topicsHash } })
  return group
}
