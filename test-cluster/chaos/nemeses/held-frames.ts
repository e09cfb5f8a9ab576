import { describeNode, someLeader } from '@kavka/chaos'
import { assertPresent } from '@kavka/kernel'
import { HoldingProxy } from '../machine/holding-proxy.ts'
import type { Nemesis } from './nemesis.ts'

/**
 * The fraction of data chunks to or from a node that are delayed. A delayed chunk also delays all later data on its
 * connection.
 */
const SHARES = [0.001, 0.004, 0.016]
/** The maximum exceeds the request timeouts of clients and nodes. */
const HOLD_MS = [500, 9_000] as const
/** Above the range of `freePorts` and below the ephemeral range, where any connection can hold the port. */
const PROXY_PORT_FIRST = 32_001

/**
 * Delays a frame until its sender has timed out and continued on another connection. A slow router can cause such a
 * delay. A network partition cannot cause it, because TCP discards the data in flight.
 */
export const heldFrames: Nemesis = {
  name: 'held-frames',
  does: 'traffic to and from a node is occasionally delayed for seconds and arrives after newer traffic',
  reach: 'minority',
  target: 'network',
  needs: ['network', 'diversion'],
  managedOnly: true,
  async strike(stage) {
    const network = assertPresent(stage.cluster.network, 'the nodes have namespaces')
    const victim = someLeader(stage)
    const share = SHARES[stage.random.below(SHARES.length)]!
    const ports = victim.ports.map((port, index) => [PROXY_PORT_FIRST + index, port] as const)
    const proxy = await HoldingProxy.start(
      { host: network.host(victim.nodeId), ports, seed: stage.random.below(2 ** 31), share, holdMs: HOLD_MS },
      network.wrapper(victim.nodeId),
    )
    const diverted = ports.map(([from, to]) => network.divert(victim.nodeId, to, from))
    return {
      description: `${share * 100} % of the chunks to and from ${describeNode(stage, victim)} held for up to ${HOLD_MS[1] / 1000} s`,
      heal: async () => {
        for (const each of diverted) each.heal()
        await proxy.stop()
      },
    }
  },
}
