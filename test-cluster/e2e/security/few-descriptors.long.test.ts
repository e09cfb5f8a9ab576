/** Tests a node with a low file descriptor limit while unauthenticated clients open as many connections as they can. */
import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { WriteLoad } from '../../support/load/write-load.ts'

const DESCRIPTORS_MAX = 256
/**
 * The number of connections that are opened at once. The accept queue of a slow node must not overflow, because the
 * kernel would retry only after several seconds.
 */
const WAVE = 32
const limited = ['sh', '-c', `ulimit -n ${DESCRIPTORS_MAX}; exec "$0" "$@"`]

/**
 * Waits until the node has accepted all earlier connections. A queued connection looks open but uses no descriptor on
 * the node. Connections are accepted in order, so this function opens one more connection and closes it immediately.
 */
function allAccepted(port: number): Promise<void> {
  return new Promise((resolve) =>
    connect(port, '127.0.0.1')
      .on('error', () => {})
      .once('close', () => resolve())
      .resume()
      .end(),
  )
}

class IdleConnections {
  readonly #sockets: Socket[] = []
  readonly #ports: readonly number[]

  constructor(ports: readonly number[]) {
    this.#ports = ports
  }

  get open(): number {
    return this.#sockets.filter(({ destroyed }) => !destroyed).length
  }

  /** `first` is the data that each connection sends. */
  async come(count: number, first: Buffer | null): Promise<void> {
    for (let opened = 0; opened < count; opened += WAVE) {
      const ports = Array.from(
        { length: Math.min(WAVE, count - opened) },
        (_, index) => this.#ports[index % this.#ports.length]!,
      )
      await Promise.all(ports.map((port) => this.#open(port, first)))
      await Promise.all(this.#ports.map(allAccepted))
    }
  }

  async #open(port: number, first: Buffer | null): Promise<void> {
    const socket = connect(port, '127.0.0.1')
      .on('error', () => {})
      .resume()
    this.#sockets.push(socket)
    if (first !== null) socket.write(first)
    await new Promise((resolve) => socket.once('connect', resolve).once('close', resolve))
  }

  leave(): void {
    for (const socket of this.#sockets.splice(0)) socket.destroy()
  }
}

/** An incomplete request. */
const HALF_A_REQUEST = Buffer.from([0, 0, 0, 99, 0, 18, 0, 0])

test('the node keeps serving clients, peers and files, logs the descriptor shortage, and accepts connections again later', async () => {
  const cluster = await ProcessCluster.start({ launching: (nodeId) => (nodeId === 1 ? { wrapper: limited } : {}) })
  const { client, controller, http } = cluster.ports[0]!
  const idleConnections = new IdleConnections([client, client, controller, http])
  const load = await WriteLoad.start({ bootstrap: cluster.bootstrap, topic: 'orders', partitions: 6 })
  const isWhole = async (): Promise<boolean> =>
    (await load.client.partitions('orders')).every(({ isrNodes }) => isrNodes.length === 3)
  try {
    await eventually(isWhole, { what: 'all are in sync' })
    await idleConnections.come(2 * DESCRIPTORS_MAX, null)
    await load.client.createTopic('beside-silent-idleConnections', { partitions: 20, replicationFactor: 3 })

    await idleConnections.come(2 * DESCRIPTORS_MAX, HALF_A_REQUEST)
    // Close events reach this process some time after the node has closed the sockets.
    await eventually(() => idleConnections.open < DESCRIPTORS_MAX, {
      what: 'the node has closed the excess connections',
    })
    await eventually(() => cluster.node(1).log().includes('raise ulimit -n'), { what: 'the log names the cause' })
    await cluster.node(2).signal('SIGKILL')
    cluster.node(2).launch()
    await cluster.node(2).serving()
    await eventually(isWhole, { what: 'a node that comes back rejoins the ISRs' })
    const nowMs = performance.now()
    await eventually(() => load.allWroteSince(nowMs), { what: 'every partition is written to' })

    idleConnections.leave()
    await eventually(
      async () => {
        await idleConnections.come(1, HALF_A_REQUEST)
        return idleConnections.open > 0
      },
      { what: 'there is room again' },
    )
    await eventually(isWhole, { what: 'all are in sync again' })
    await load.stop()
    expect(await load.verify()).toMatchObject({ lost: 0, duplicated: 0, reordered: 0 })
    expect(cluster.node(1).isRunning).toBe(true)
  } finally {
    idleConnections.leave()
    load.close()
    await cluster.dispose()
  }
}, 120_000)
