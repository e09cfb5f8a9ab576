/** The nemeses that need no privileges. */
import type { ChaosNode } from '../cluster/chaos-cluster.ts'
import { anyNode, describeNode, someLeader } from './nemesis.ts'
import type { Fault, Nemesis } from './nemesis.ts'

const kill: Nemesis = {
  name: 'kill',
  does: 'kill -9 of one node, usually a leader',
  reach: 'minority',
  target: 'node',
  async strike(stage) {
    const victim = stage.random.below(4) === 0 ? anyNode(stage) : someLeader(stage)
    const description = `kill of ${describeNode(stage, victim)}`
    await victim.kill()
    return outageOf(victim, description)
  },
}

const killAll: Nemesis = {
  name: 'kill-all',
  does: 'kill -9 of all nodes at once',
  reach: 'majority',
  target: 'all-nodes',
  async strike({ cluster: { nodes } }) {
    await Promise.all(nodes.map((node) => node.kill()))
    const ids = nodes.map(({ nodeId }) => nodeId)
    return { description: 'kill of all nodes', mayEnd: ids, holds: ids, heal: () => startAll(nodes) }
  },
}

const pause: Nemesis = {
  name: 'pause',
  does: 'SIGSTOP of one node: unresponsive, but not dead',
  reach: 'minority',
  target: 'node',
  async strike(stage) {
    const victim = someLeader(stage)
    const description = `pause of ${describeNode(stage, victim)}`
    await victim.pause()
    return { description, holds: [victim.nodeId], heal: () => victim.resume() }
  },
}

const restart: Nemesis = {
  name: 'restart',
  does: 'controlled shutdown and restart of one node',
  reach: 'minority',
  target: 'alone',
  async strike(stage) {
    const victim = someLeader(stage)
    const description = `restart of ${describeNode(stage, victim)}`
    await victim.terminate()
    return outageOf(victim, description)
  },
}

const rollingRestart: Nemesis = {
  name: 'rolling-restart',
  does: 'rolling restart with SIGTERM',
  reach: 'minority',
  target: 'alone',
  async strike(stage) {
    for (const node of stage.cluster.nodes) {
      await stage.untilRecovered()
      await node.terminate()
      await node.start()
    }
    return { description: 'rolling restart of all nodes', heal: () => Promise.resolve() }
  },
}

export const processNemeses = { kill, killAll, pause, restart, rollingRestart }

function outageOf(node: ChaosNode, description: string): Fault {
  const ids = [node.nodeId]
  return { description, mayEnd: ids, holds: ids, endsItself: node.restartsItself === true, heal: () => node.start() }
}

export async function startAll(nodes: readonly ChaosNode[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.start()))
}
