import type { ConnectionSocket } from './connection-socket.ts'

/** Up to this size, joining the pieces costs less than passing each of them through the socket's stream. */
const JOINED_BYTES_MAX = 32 * 1024

/** Writes the pieces of a frame with one system call. */
export function writePieces(
  socket: ConnectionSocket,
  pieces: readonly Buffer[],
  written?: (error?: Error | null) => void,
): void {
  if (pieces.length === 1) return void socket.write(pieces[0]!, written)
  const bytes = pieces.reduce((sum, { length }) => sum + length, 0)
  if (bytes <= JOINED_BYTES_MAX) return void socket.write(Buffer.concat(pieces, bytes), written)
  socket.cork?.()
  for (const piece of pieces.slice(0, -1)) socket.write(piece)
  socket.write(pieces.at(-1)!, written)
  socket.uncork?.()
}
