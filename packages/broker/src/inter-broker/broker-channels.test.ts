import { createServer } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'
import { Signal, systemScheduler } from '@kavka/kernel'
import { UNSECURED } from '@kavka/client'
import { emptyImage } from '@kavka/controller'
import type { BrokerRegistration, MetadataImage } from '@kavka/controller'
import { ApiKey, apis, decodeRequestHeader, encodeResponseFrame, FrameAssembler } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { machineNet } from '@kavka/network'
import type { NodeTrust } from '@kavka/network'
import { BrokerChannels } from './broker-channels.ts'

const PEER = 2 as NodeId

/** Responds only to ApiVersions, like a host that loses power in the middle of a request. */
function silentBroker(onAsked: () => void) {
  const sockets = new Set<Socket>()
  const server = createServer((socket) => {
    sockets.add(socket)
    const assembler = new FrameAssembler({ frameBytesMax: 2 ** 20 })
    socket.on('data', (chunk: Buffer) => {
      assembler.push(chunk)
      for (let frame = assembler.next(); Buffer.isBuffer(frame); frame = assembler.next()) {
        const { api, apiVersion, correlationId } = decodeRequestHeader(frame)
        if (api!.key !== ApiKey.ApiVersions) return onAsked()
        const response = {
          apiKeys: Array.from(apis.values(), ({ key, versions }) => ({
            apiKey: key,
            minVersion: versions[0],
            maxVersion: versions[1],
          })),
        }
        for (const piece of encodeResponseFrame({ codec: api!.responseCodec, apiVersion, correlationId, response }))
          socket.write(piece)
      }
    })
  })
  return {
    server,
    sockets,
    stop: () => {
      for (const socket of sockets) socket.destroy()
      server.close()
    },
  }
}

/** The metadata image after the broker has registered with this incarnation ID. */
function imageOf(port: number, incarnationId: string): MetadataImage {
  const endpoints = [{ listener: 'PLAINTEXT', host: '127.0.0.1', port, securityProtocol: 'PLAINTEXT' }]
  return {
    ...emptyImage,
    brokers: new Map([
      [PEER, { id: PEER, incarnationId, fenced: false, rack: null, endpoints } as unknown as BrokerRegistration],
    ]),
  }
}

test.each([
  ['the controller has dropped it', () => emptyImage],
  ['another process has that broker ID', (port: number) => imageOf(port, 'second')],
])('a request to an unresponsive broker ends when %s', async (_, later) => {
  let image: MetadataImage = emptyImage
  const imageChanges = new Signal()
  const peer = silentBroker(() => {
    image = later(port)
    imageChanges.notify()
  })
  await new Promise<void>((resolve) => {
    peer.server.listen(0, '127.0.0.1', resolve)
  })
  const { port } = peer.server.address() as AddressInfo
  image = imageOf(port, 'first')
  const trust = { connectionTo: () => ({ ...UNSECURED, failed: () => {} }) } as unknown as NodeTrust
  const channels = new BrokerChannels(
    { nodeId: 1 as NodeId, interBrokerListener: 'PLAINTEXT', requestTimeoutMs: 600_000 },
    { scheduler: systemScheduler, net: machineNet, trust, imageChanges, image: () => image },
  )
  try {
    expect(await channels.channel('transactions').request(PEER, 'WriteTxnMarkers', { markers: [] })).toBeNull()
  } finally {
    channels.close()
    peer.stop()
  }
})

test.each([
  ['a frame that is not a response', Buffer.from([0, 0, 0, 6, 0, 0, 0, 1, 0x7f, 0xff])],
  ['an HTTP response', Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n')],
])('%s from the address of a broker fails the request', async (_, bytes) => {
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', () => socket.write(bytes))
  })
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve)
  })
  const image = imageOf((server.address() as AddressInfo).port, 'first')
  const trust = { connectionTo: () => ({ ...UNSECURED, failed: () => {} }) }
  const channels = new BrokerChannels(
    { nodeId: 1 as NodeId, interBrokerListener: 'PLAINTEXT', requestTimeoutMs: 600_000 },
    { scheduler: systemScheduler, net: machineNet, trust, imageChanges: new Signal(), image: () => image },
  )
  try {
    expect(await channels.channel('metrics').request(PEER, 'ListOffsets', { topics: [] })).toBeNull()
  } finally {
    channels.close()
    server.close()
  }
})

test('each kind of traffic has one connection to a broker', async () => {
  const received = new Signal()
  const peer = silentBroker(() => received.notify())
  await new Promise<void>((resolve) => {
    peer.server.listen(0, '127.0.0.1', resolve)
  })
  const image = imageOf((peer.server.address() as AddressInfo).port, 'first')
  const trust = { connectionTo: () => ({ ...UNSECURED, failed: () => {} }) }
  const channels = new BrokerChannels(
    { nodeId: 1 as NodeId, interBrokerListener: 'PLAINTEXT', requestTimeoutMs: 600_000 },
    { scheduler: systemScheduler, net: machineNet, trust, imageChanges: new Signal(), image: () => image },
  )
  try {
    for (const traffic of ['share-state', 'share-state', 'dead-letters'] as const) {
      void channels.channel(traffic).request(PEER, 'ListOffsets', { topics: [] })
      await received.next()
    }
    expect(peer.sockets.size).toBe(2)
  } finally {
    channels.close()
    peer.stop()
  }
})
