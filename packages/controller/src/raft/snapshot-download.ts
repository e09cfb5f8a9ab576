/** Downloads the leader's snapshot in chunks (KIP-630) and replaces the log with it. */
import { assert } from '@kavka/kernel'
import { envelope, epochOf } from './context.ts'
import type { RaftContext } from './context.ts'
import type { FetchSnapshotResponse, FetchSnapshotResult, SnapshotId } from './messages.ts'
import { growFetchSize, handleFetchError, isReplica, noteLeaderResponded, sendFetch } from './pull-requests.ts'
import type { Snapshot } from './ready.ts'
import type { Pull, ReplicaRole } from './roles.ts'

type Download = Extract<Pull, { kind: 'downloading' }>
type Piece = Extract<FetchSnapshotResult, { kind: 'piece' }>

export function startDownload(context: RaftContext, role: ReplicaRole, id: SnapshotId): void {
  assert(role.leaderId !== null, 'only a leader offers a snapshot')
  assert(id.offset > context.highWatermark, 'a snapshot must be ahead of this node', { offset: id.offset })
  const download = {
    kind: 'downloading',
    from: role.leaderId,
    id,
    bytes: null,
    position: 0,
    sequence: 0,
    retryMs: 0,
  } as const
  continueDownload(context, role, download)
}

/** Requests the next chunk. */
export function continueDownload(context: RaftContext, role: ReplicaRole, download: Download): void {
  const { options, nowMs } = context
  const sequence = context.nextSequence++
  role.pull = { ...download, sequence, retryMs: nowMs + options.fetchRetryMs }
  context.outbox.send({
    ...envelope(context, download.from),
    kind: 'fetch-snapshot-request',
    sequence,
    id: download.id,
    position: download.position,
    bytesMax: Math.min(options.snapshotPieceBytesMax, context.pullBytesMax),
  })
}

export function handleFetchSnapshotResponse(context: RaftContext, response: FetchSnapshotResponse): void {
  const { role } = context
  if (!isReplica(role) || role.pull.kind !== 'downloading') return
  if (role.pull.sequence !== response.sequence || role.pull.from !== response.from) return
  const { result } = response
  if (result.kind === 'piece') return takePiece(context, role, role.pull, response, result)
  if (result.error === 'not-leader') return handleFetchError(context, role, response.from)
  // The leader has a newer snapshot or rejected the position. Start over with a fetch.
  sendFetch(context, role)
}

function takePiece(
  context: RaftContext,
  role: ReplicaRole,
  download: Download,
  response: FetchSnapshotResponse,
  piece: Piece,
): void {
  if (response.epoch !== epochOf(context) || response.leaderId !== response.from) return
  noteLeaderResponded(context, role)
  growFetchSize(context)
  const position = download.position + piece.bytes.length
  const fits = piece.position === download.position && position <= piece.totalBytes
  const advances = piece.bytes.length > 0 || position === piece.totalBytes
  // An invalid chunk is ignored, and the request is retried after its timeout.
  if (!fits || !advances || piece.totalBytes > context.options.snapshotBytesMax) return
  // Joining all chunks at the end would stall the event loop.
  const bytes = download.bytes ?? new Uint8Array(piece.totalBytes)
  if (bytes.length !== piece.totalBytes) return sendFetch(context, role)
  bytes.set(piece.bytes, piece.position)
  if (position < piece.totalBytes) continueDownload(context, role, { ...download, bytes, position })
  else install(context, role, download.id, { bytes, ...(piece.voters && { voters: piece.voters }) })
}

function install(
  context: RaftContext,
  role: ReplicaRole,
  id: SnapshotId,
  content: Pick<Snapshot, 'bytes' | 'voters'>,
): void {
  assert(context.role.kind !== 'leader', 'a leader never loads a snapshot')
  assert(id.offset > context.highWatermark, 'a snapshot must not roll back state')
  const snapshot = { ...id, ...content }
  context.history.resetTo(id.offset, content.voters)
  context.log.resetTo(id)
  context.snapshot = snapshot
  context.highWatermark = id.offset
  context.outbox.installSnapshot(snapshot)
  sendFetch(context, role)
}
