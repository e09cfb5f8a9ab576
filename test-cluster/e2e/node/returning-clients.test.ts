import { once } from 'node:events'
import { connect } from 'node:net'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

/** Twice Apache Kafka's default listen backlog, and below any OS limit. */
const CLIENTS = 100

test('a burst of clients can connect before the node accepts them', async () => {
  const cluster = await ProcessCluster.start({ nodes: 1 })
  await cluster.node(1).signal('SIGSTOP')
  const sockets = Array.from({ length: CLIENTS }, () => connect(cluster.ports[0]!.client, '127.0.0.1'))
  try {
    await eventually(() => sockets.every(({ connecting }) => !connecting), { what: 'all are connected' })
    await cluster.node(1).signal('SIGCONT')
    const apiVersions = Buffer.from([0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, 0, 0])
    const answers = await Promise.all(
      sockets.map((socket) => {
        socket.write(apiVersions)
        return once(socket, 'data') as Promise<[Buffer]>
      }),
    )
    expect(answers.map(([answer]) => answer.readInt32BE(4))).toEqual(sockets.map(() => 7))
  } finally {
    for (const socket of sockets) socket.destroy()
    await cluster.dispose()
  }
}, 60_000)
