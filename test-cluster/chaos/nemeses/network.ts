/** Network nemeses. Clients can reach every node unless noted otherwise. */
import { anyNode, describeNode, someLeader } from '@kavka/chaos'
import { assertPresent } from '@kavka/kernel'
import type { Broken, NodeNetwork } from '../machine/node-network.ts'
import type { Fault, Nemesis, Stage } from './nemesis.ts'

/** Returns the injected faults and a description. */
type Cut = (network: NodeNetwork, stage: Stage) => readonly [broken: readonly Broken[], description: string]

const RATES = ['512kbit', '2mbit', '8mbit']
const LOSS_PERCENT_MAX = 30

export const isolateLeader: Nemesis = partition(
  'isolate-leader',
  'a leader is partitioned from the other nodes',
  (network, stage) => {
    const victim = someLeader(stage)
    return [isolate(network, stage, victim.nodeId), `${describeNode(stage, victim)} isolated from the others`]
  },
)

export const isolateEntirely: Nemesis = partition(
  'isolate-entirely',
  'a leader is partitioned from all nodes and clients',
  (network, stage) => {
    const victim = someLeader(stage)
    return [
      [...isolate(network, stage, victim.nodeId), network.cutClients(victim.nodeId)],
      `${describeNode(stage, victim)} isolated from everybody`,
    ]
  },
)

export const silentHost: Nemesis = partition('silent-host', 'the cable of a leader is pulled', (network, stage) => {
  const victim = someLeader(stage)
  return [[network.unplug(victim.nodeId)], `${describeNode(stage, victim)} unplugged`]
})

export const oneWay: Nemesis = partition(
  'partition-one-way',
  'packets from or to one node are dropped, in one direction only',
  (network, stage) => {
    const victim = someLeader(stage)
    const deaf = stage.random.below(2) === 0
    const broken = othersThan(stage, victim.nodeId).map((other) =>
      deaf ? network.cut(other, victim.nodeId) : network.cut(victim.nodeId, other),
    )
    return [
      broken,
      `${describeNode(stage, victim)} ${deaf ? 'cannot receive from the others' : 'cannot send to the others'}`,
    ]
  },
)

export const onePair: Nemesis = partition('partition-pair', 'the link between two nodes is cut', (network, stage) => {
  const a = anyNode(stage)
  const others = stage.cluster.nodes.filter(({ nodeId }) => nodeId !== a.nodeId)
  const b = others[stage.random.below(others.length)]!
  return [
    cutBoth(network, a.nodeId, b.nodeId),
    `${describeNode(stage, a)} and ${describeNode(stage, b)} cannot reach each other`,
  ]
})

/** With five or more nodes, each node reaches a different majority. With three nodes, no two can communicate. */
export const ring: Nemesis = {
  ...partition(
    'partition-ring',
    'overlapping majorities (five nodes), or all nodes isolated (three)',
    (network, stage) => {
      const ids = stage.cluster.nodes.map(({ nodeId }) => nodeId)
      const broken = ids.flatMap((nodeId, index) => {
        const other = ids[(index + Math.floor(ids.length / 2)) % ids.length]!
        // TCP needs both directions, so one-way cuts in a ring of three block all connections.
        return ids.length < 5 ? [network.cut(nodeId, other)] : cutBoth(network, nodeId, other)
      })
      return [broken, ids.length < 5 ? 'no node can talk to another' : 'each node reaches only its two neighbors']
    },
  ),
  reach: 'majority',
}

export const slowLink: Nemesis = {
  name: 'slow-link',
  does: 'the outbound bandwidth of a node is limited',
  reach: 'minority',
  target: 'network',
  needs: ['network', 'shaping'],
  managedOnly: true,
  strike: (stage) =>
    broken(stage, (network) => {
      const victim = someLeader(stage)
      const rate = RATES[stage.random.below(RATES.length)]!
      return [[network.slow(victim.nodeId, rate)], `${rate} out of ${describeNode(stage, victim)}`]
    }),
}

export const lossyLink: Nemesis = {
  name: 'lossy-link',
  does: 'a fraction of the packets to a node is lost',
  reach: 'minority',
  target: 'network',
  needs: ['network'],
  managedOnly: true,
  strike: (stage) =>
    broken(stage, (network) => {
      const victim = someLeader(stage)
      const percent = 5 + stage.random.below(LOSS_PERCENT_MAX - 5)
      return [
        [network.lose(victim.nodeId, percent)],
        `${percent} % of the packets to ${describeNode(stage, victim)} lost`,
      ]
    }),
}

function partition(name: string, does: string, cut: Cut): Nemesis {
  return {
    name,
    does,
    reach: 'minority',
    target: 'network',
    needs: ['network'],
    managedOnly: true,
    strike: (stage) => broken(stage, cut),
  }
}

function broken(stage: Stage, cut: Cut): Promise<Fault> {
  const network = assertPresent(stage.cluster.network, 'the nodes have namespaces')
  const [parts, description] = cut(network, stage)
  return Promise.resolve({
    description,
    heal: () => {
      for (const part of parts) part.heal()
      return Promise.resolve()
    },
  })
}

function othersThan({ cluster }: Stage, nodeId: number): number[] {
  return cluster.nodes.map((node) => node.nodeId).filter((other) => other !== nodeId)
}

function isolate(network: NodeNetwork, stage: Stage, nodeId: number): Broken[] {
  return othersThan(stage, nodeId).flatMap((other) => cutBoth(network, nodeId, other))
}

function cutBoth(network: NodeNetwork, a: number, b: number): Broken[] {
  return [network.cut(a, b), network.cut(b, a)]
}
