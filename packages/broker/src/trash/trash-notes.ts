/** Sends a broker's reports and transaction outcomes for the trash to the active controller. */
import { nodeRequest } from '@kavka/controller'
import type { ControllerChannel } from '@kavka/controller'
import { ApiKey, ErrorCode, updateTrashRequest } from '@kavka/protocol'
import type { NodeId, TrashNote, UpdateTrashResponse } from '@kavka/protocol'

const TIMEOUT_MS = 10_000

/** Resolves with true when the controller has committed the notes or discarded them as obsolete. */
export type SendTrashNotes = (notes: readonly TrashNote[]) => Promise<boolean>

export function trashNoteSender(nodeId: NodeId, channel: ControllerChannel): SendTrashNotes {
  return async (notes) => {
    const message = { apiKey: ApiKey.UpdateTrash, apiVersion: 0, body: updateTrashRequest(notes) }
    const reply = await channel.request(nodeRequest(nodeId, message), TIMEOUT_MS)
    return reply.kind === 'answered' && (reply.body as UpdateTrashResponse).errorCode === ErrorCode.NONE
  }
}
