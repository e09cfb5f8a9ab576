import { ApiKey, apis, decodeRequestHeader, encodeResponseFrame, FrameAssembler } from '@kavka/protocol'
import type { HeartbeatResponse, NodeId } from '@kavka/protocol'
import { Network, SimulatedProcess } from '@kavka/testkit'
import type { Cluster } from '../cluster.ts'
import type { SimulatedNode } from '../node/simulated-node.ts'
import { Sockets } from '../world/sockets.ts'
import { World } from '../world/world.ts'
import { Client } from './client.ts'
import { ClientConnection } from './connection.ts'

const NODE = 1 as NodeId
const OPTIONS = {
  delayMsMin: 5,
  delayMsMax: 5,
  dropProbability: 0,
  duplicateProbability: 0,
  reorderProbability: 0,
  keepAliveMs: 1_000,
}
const HEARTBEAT = { apiKey: ApiKey.Heartbeat, apiVersion: 4, body: { groupId: 'g', generationId: 1, memberId: 'm' } }

/**
 * Creates a client connected to a node that, if `isAnswering` is true, responds to each request with its sequence
 * number.
 */
async function scene({ isAnswering }: { readonly isAnswering: boolean }) {
  const world = new World({ seed: 1 })
  const network = new Network(OPTIONS, world)
  const sockets = new Sockets({ network })
  const node = new SimulatedProcess('node', world)
  network.bind(NODE, node)
  const server = sockets.netOf(NODE, node).createServer((socket) => {
    const frames = new FrameAssembler({ frameBytesMax: 10_000 })
    socket.on('data', (bytes) => {
      if (!isAnswering) return
      frames.push(bytes)
      for (let frame = frames.next(); Buffer.isBuffer(frame); frame = frames.next()) {
        const { correlationId } = decodeRequestHeader(frame)
        const codec = apis.get(ApiKey.Heartbeat)!.responseCodec
        for (const piece of encodeResponseFrame({
          codec,
          apiVersion: 4,
          correlationId,
          response: { throttleTimeMs: correlationId },
        }))
          socket.write(piece)
      }
    })
  })
  await server.listen({ host: '', port: 9092 }, () => {})
  const client = new Client('client', 100, {
    world,
    network,
    sockets,
    clientPort: 9092,
    node: () => ({ id: NODE }) as SimulatedNode,
  } as unknown as Cluster)
  return { world, connection: new ClientConnection(client, NODE) }
}

test('pipelined requests get their own responses, which a witness on the node sees first', async () => {
  const { world, connection } = await scene({ isAnswering: true })
  const seen: string[] = []
  for (const name of ['first', 'second']) {
    const answering = ({ throttleTimeMs }: HeartbeatResponse): void =>
      void seen.push(`${world.nowMs} ${name} leaves: ${throttleTimeMs}`)
    void connection
      .ask<HeartbeatResponse>(HEARTBEAT, 1_000, { answering })
      .then((answer) => seen.push(`${world.nowMs} ${name} told: ${answer?.throttleTimeMs}`))
  }
  await world.run(() => seen.length === 4, 500)
  expect(seen).toEqual(['15 first leaves: 1', '15 second leaves: 2', '20 first told: 1', '20 second told: 2'])
  expect([connection.isOpen, connection.isIdle]).toEqual([true, true])
})

test('a request timeout closes the connection and fails the later requests', async () => {
  const { world, connection } = await scene({ isAnswering: false })
  const told: unknown[] = []
  for (const timeoutMs of [300, 10_000]) void connection.ask(HEARTBEAT, timeoutMs).then((answer) => told.push(answer))
  await world.run(() => told.length === 2, 500)
  expect([told, connection.isOpen, world.nowMs]).toEqual([[null, null], false, 300])
})
