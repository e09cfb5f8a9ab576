import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { WebSocket, WebSocketServer } from 'ws'
import { untilExecEnds } from './exec-stream.ts'

/** The server sends each message in two fragments, with a ping between them. */
async function exec(...messages: (readonly [channel: number, text: string])[]): Promise<void> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (socket) => {
    socket.on('error', () => {})
    for (const [channel, text] of messages) {
      socket.send(Buffer.of(channel), { fin: false })
      socket.ping()
      socket.send(Buffer.from(text))
    }
    socket.close()
  })
  await once(server, 'listening')
  const socket = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`)
  try {
    await untilExecEnds(socket, 'kafka-0', { signal: new AbortController().signal, failure: (error) => error as Error })
  } finally {
    await new Promise((resolve) => server.close(resolve))
  }
}

test('only a status of success counts as success', async () => {
  await exec([3, ''], [2, 'x'.repeat(300)], [3, '{"status":"Success"}'])
  await expect(exec([2, 'denied'], [3, '{"status":"Failure"}'])).rejects.toThrow('failed: denied')
  await expect(exec([2, ''])).rejects.toThrow('closed before its command ended')
})
