import { once } from 'node:events'
import { createServer } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'
import { UNSECURED } from '@kavka/client'
import { emptyImage } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { systemScheduler } from '@kavka/kernel'
import type { ListenerLayout } from '@kavka/kernel'
import { machineNet } from '@kavka/network'
import { ApiKey, apiVersionsResponseCodec, decodeRequestHeader, encodeResponseFrame, nodeId } from '@kavka/protocol'
import { createBrokerConnector } from './broker-connector.ts'

/** Serves only ApiVersions. */
function serveApiVersions(socket: Socket): void {
  socket.on('data', (frame: Buffer) => {
    const { apiVersion, correlationId } = decodeRequestHeader(frame.subarray(4))
    const response = { errorCode: 0, apiKeys: [{ apiKey: ApiKey.ApiVersions, minVersion: 0, maxVersion: 4 }] }
    const codec = apiVersionsResponseCodec
    socket.write(Buffer.concat(encodeResponseFrame({ codec, apiVersion, correlationId, response })))
  })
}

test('a broker that does not confirm the delegation is not used with the privileges of the node', async () => {
  const server = createServer(serveApiVersions).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const advertised = { host: 'advertised.invalid', port: 9094 }
  const endpoints = [
    { listener: 'EXTERNAL', ...advertised },
    { listener: 'INTERNAL', host: '127.0.0.1', port: (server.address() as AddressInfo).port },
  ]
  const image = { ...emptyImage, brokers: new Map([[2, { id: 2, endpoints }]]) } as unknown as MetadataImage
  const connector = createBrokerConnector(
    {
      nodeId: nodeId(1),
      listener: { name: 'EXTERNAL', securityProtocol: 'SASL_SSL' } as ListenerLayout,
      interBrokerListener: 'INTERNAL',
    },
    {
      scheduler: systemScheduler,
      net: machineNet,
      trust: { connectionTo: () => ({ ...UNSECURED, failed: () => {} }) },
      image: () => image,
      connectLocally: () => {
        throw new Error('broker 2 is not local')
      },
    },
  )
  const client = { principal: { type: 'User', name: 'alice' }, host: '10.0.0.1' } as const
  const options = { clientId: 'test', requestTimeoutMs: 4_000, setupTimeoutMs: 4_000 }
  await expect(connector.connect(client, advertised, options)).rejects.toThrow('does not support DelegateConnection')
  // Resolves only when the connection has been closed.
  await once(server.close(), 'close')
})
