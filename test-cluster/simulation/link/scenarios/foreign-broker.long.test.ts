import { remoteAddressOf } from '../../world/sockets.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'

test('a link does not use a broker while its address leads to another cluster', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 3, {}, [3])
    await target.follow(source, 'orders')
    const { sockets } = source.cluster
    const dial = sockets.dial.bind(sockets)
    sockets.dial = (from, process, endpoint) =>
      from === remoteAddressOf(1) && endpoint.host === 'node-3'
        ? target.cluster.sockets.dial(1, process, { host: 'node-1', port: target.cluster.clientPort })
        : dial(from, process, endpoint)
    await target.restart('clean')
    await source.produce('orders', 1)
    await target.sleep(3 * SYNC_MS)
    expect(JSON.stringify(await target.partitionStatus('orders'))).toMatch(/node-3:\d+: the broker belongs to cluster/)
    sockets.dial = dial
    await target.untilEqual(source, 'orders')
  }))
