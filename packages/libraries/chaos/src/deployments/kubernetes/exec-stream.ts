/** Reads the WebSocket of a pod's `exec` subresource. The first byte of each message is its channel. */
import { on } from 'node:events'
import type { WebSocket } from 'ws'

const STDERR_CHANNEL = 2
const STATUS_CHANNEL = 3

/** Rejects unless the command succeeds. Closes the socket. `failure` describes a connection error or a timeout. */
export async function untilExecEnds(
  socket: WebSocket,
  pod: string,
  { signal, failure }: { readonly signal: AbortSignal; readonly failure: (reason: unknown) => Error },
): Promise<void> {
  let stderr = ''
  let result: { status: string; message?: string } | null = null
  try {
    for await (const [message] of on(socket, 'message', { signal, close: ['close'] }) as AsyncIterable<[Buffer]>) {
      const body = message.toString('utf8', 1)
      if (message[0] === STDERR_CHANNEL) stderr += body
      if (message[0] !== STATUS_CHANNEL || body === '') continue
      result = JSON.parse(body) as { status: string; message?: string }
      break
    }
  } catch (error) {
    throw failure(error)
  } finally {
    // Ending a handshake emits another error.
    socket.on('error', () => {}).terminate()
  }
  if (result === null) throw new Error(`The connection to pod ${pod} closed before its command ended`)
  if (result.status !== 'Success') throw new Error(`A command in pod ${pod} failed: ${stderr.trim() || result.message}`)
}
