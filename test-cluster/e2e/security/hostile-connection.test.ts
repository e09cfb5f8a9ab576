/**
 * Checks that a malformed packet from an unauthenticated client cannot crash a node. The node runs as a separate
 * process, because an uncaught exception would end it.
 */
import { connect } from 'node:net'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
const [HEADERS, PRIORITY, RST_STREAM, SETTINGS, GOAWAY, WINDOW_UPDATE, CONTINUATION] = [1, 2, 3, 4, 7, 8, 9]
const END_OF_STREAM_AND_HEADERS = 5

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(9)
  head.writeUIntBE(payload.length, 0, 3)
  head.writeUInt8(type, 3)
  head.writeUInt8(flags, 4)
  head.writeUInt32BE(stream, 5)
  return Buffer.concat([head, payload])
}

/** Encodes an uncompressed header block of length-prefixed names and values. */
function headerBlock(fields: Readonly<Record<string, string>>): Buffer {
  const text = (value: string): Buffer => Buffer.concat([Buffer.from([value.length]), Buffer.from(value)])
  return Buffer.concat(Object.entries(fields).flatMap(([name, value]) => [Buffer.alloc(1), text(name), text(value)]))
}

const post = { ':method': 'POST', ':scheme': 'http', ':path': '/x', ':authority': 'a' }
const requests = [
  headerBlock(post),
  headerBlock({ ...post, 'content-type': 'application/grpc' }),
  Buffer.from([0x82, 0x86, 0x84]),
]
const endings = [
  frame(CONTINUATION, 0, 1, Buffer.alloc(19)),
  frame(PRIORITY, 0, 5, Buffer.alloc(22)),
  frame(WINDOW_UPDATE, 0, 1, Buffer.from([127, 255, 255, 255])),
]

function hasRejection(frames: Buffer): boolean {
  for (let at = 0; at + 9 <= frames.length; at += 9 + frames.readUIntBE(at, 3))
    if (frames[at + 3] === GOAWAY || frames[at + 3] === RST_STREAM) return true
  return false
}

/** Resolves when the node rejects the bytes. */
function send(port: number, bytes: Buffer): Promise<void> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(bytes))
    let received = Buffer.alloc(0)
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk])
      if (hasRejection(received)) socket.destroy()
    })
    socket.on('error', () => {})
    socket.on('close', () => resolve())
  })
}

test('a request followed by a connection error does not crash the node', async () => {
  const cluster = await ProcessCluster.start({ nodes: 1 })
  try {
    const { client, controller } = cluster.ports[0]!
    for (let round = 0; round < 5; round++) {
      for (const request of requests) {
        for (const ending of endings) {
          const bytes = Buffer.concat([
            PREFACE,
            frame(SETTINGS, 0, 0, Buffer.alloc(0)),
            frame(HEADERS, END_OF_STREAM_AND_HEADERS, 1, request),
            ending,
          ])
          await Promise.all([send(client, bytes), send(controller, bytes)])
        }
      }
    }
    expect(cluster.node(1).isRunning).toBe(true)
  } finally {
    await cluster.dispose()
  }
}, 60_000)
