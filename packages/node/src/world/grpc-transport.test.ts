import { once } from 'node:events'
import { connect } from 'node:http2'
import type { ClientHttp2Session } from 'node:http2'
import { createServer } from 'node:net'
import type { AddressInfo } from 'node:net'
import { VoterDirectory } from '@kavka/controller'
import { silentLogger } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { LoggerLevels } from '@kavka/broker'
import type { ClientSocket } from '@kavka/network'
import { createGrpcTransport } from './grpc-transport.ts'

const FAILED_PRECONDITION = '9'

/** Returns the status of a call without a cluster ID. */
async function callUnauthenticated(session: ClientHttp2Session): Promise<unknown> {
  const call = session.request({
    ':method': 'POST',
    ':path': '/kavka.internal.v1.Quorum/Exchange',
    'content-type': 'application/grpc',
    te: 'trailers',
  })
  const [headers] = (await once(call, 'response')) as [Record<string, unknown>]
  call.close()
  return headers['grpc-status']
}

test('repeated rejections do not flood the log', async () => {
  const warnings: unknown[][] = []
  const logger = {
    ...silentLogger,
    warn: (...line: unknown[]) => warnings.push(line),
    child: () => logger,
  } as unknown as Logger
  const scheduler = new VirtualScheduler()
  const address = { host: '127.0.0.1', port: 0, listener: 'CONTROLLER', securityProtocol: 'PLAINTEXT' } as const
  const self = {
    clusterId: '4L6g3nShT-eMCtK--X86sw',
    nodeId: 1 as NodeId,
    voters: new VoterDirectory(new Map([[1 as NodeId, address]])),
  }
  const transport = createGrpcTransport(self, {
    scheduler,
    loggers: new LoggerLevels(logger),
    trust: { securityTo: jest.fn() },
  })
  transport.quorumPeers({
    receive: () => {},
    receiveLiveness: () => {},
    peerReachable: () => {},
    peerUnreachable: () => {},
  })
  const server = createServer((socket) => transport.accept(socket as unknown as ClientSocket, 'controller')).listen(
    0,
    '127.0.0.1',
  )
  await once(server, 'listening')
  const session = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`).on('error', () => {})
  try {
    for (let calls = 0; calls < 50; calls++) expect(await callUnauthenticated(session)).toBe(FAILED_PRECONDITION)
    expect(warnings).toHaveLength(10)
    await scheduler.advance(1_000)
    await callUnauthenticated(session)
    expect(warnings.slice(10)).toEqual([
      [{ suppressed: 40 }, 'Suppressed further log lines about rejected requests and connections'],
      [expect.anything(), 'Rejected a call from another node'],
    ])
  } finally {
    session.destroy()
    transport.close()
    await new Promise((resolve) => server.close(resolve))
  }
})
