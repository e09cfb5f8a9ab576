/** Process nemeses: kill, pause and restart. */
import type { ChaosNode } from '../cluster/chaos-cluster.ts'
import { eventually } from '../../support/process/eventually.ts'
import { childrenOf, isAlive, signalEach } from '../machine/child-processes.ts'
import { anyNode, describeNode, someLeader } from './nemesis.ts'
import type { Nemesis, Stage } from './nemesis.ts'

export const kill: Nemesis = {
  name: 'kill',
  does: 'kill -9 of one node, usually a leader',
  reach: 'minority',
  target: 'node',
  needs: [],
  managedOnly: false,
  async strike(stage) {
    const victim = stage.random.below(4) === 0 ? anyNode(stage) : someLeader(stage)
    const description = `kill -9 of ${describeNode(stage, victim)}`
    await victim.kill()
    return { description, mayEnd: [victim.nodeId], holds: [victim.nodeId], heal: () => victim.start() }
  },
}

export const killAll: Nemesis = {
  name: 'kill-all',
  does: 'kill -9 of all nodes at once',
  reach: 'majority',
  target: 'all-nodes',
  needs: [],
  managedOnly: false,
  async strike({ cluster }) {
    await Promise.all(cluster.nodes.map((node) => node.kill()))
    return {
      description: 'kill -9 of all nodes',
      mayEnd: cluster.nodes.map(({ nodeId }) => nodeId),
      holds: cluster.nodes.map(({ nodeId }) => nodeId),
      heal: () => startAll(cluster.nodes),
    }
  },
}

export const killProcess: Nemesis = {
  name: 'kill-process',
  does: 'kill -9 of one broker of a node, which the supervisor must restart',
  reach: 'minority',
  target: 'node',
  needs: [],
  managedOnly: true,
  async strike(stage) {
    const victim = someLeader(stage)
    const brokers = childrenOf(victim.pid!)
    const index = stage.random.below(brokers.length)
    const description = `kill -9 of process ${index + 1} of ${describeNode(stage, victim)}`
    signalEach([brokers[index]!], 'SIGKILL')
    const isRestarted = (): boolean => childrenOf(victim.pid!).some((pid) => !brokers.includes(pid))
    const heal = async (): Promise<void> =>
      void (await eventually(isRestarted, { what: 'the supervisor restarts the broker', withinMs: 60_000 }))
    return Promise.resolve({ description, holds: [victim.nodeId], heal })
  },
}

export const killSupervisor: Nemesis = {
  name: 'kill-supervisor',
  does: 'kill -9 of the supervisor of a node, whose brokers must exit',
  reach: 'minority',
  target: 'node',
  needs: [],
  managedOnly: true,
  async strike(stage) {
    const victim = someLeader(stage)
    const description = `kill -9 of the supervisor of ${describeNode(stage, victim)}`
    const brokers = childrenOf(victim.pid!)
    signalEach([victim.pid!], 'SIGKILL')
    await eventually(() => !victim.isRunning && !brokers.some(isAlive), { what: 'the brokers exit' })
    return { description, mayEnd: [victim.nodeId], holds: [victim.nodeId], heal: () => victim.start() }
  },
}

export const pause: Nemesis = {
  name: 'pause',
  does: 'SIGSTOP of one node: silent, but not dead',
  reach: 'minority',
  target: 'node',
  needs: [],
  managedOnly: true,
  async strike(stage) {
    const victim = someLeader(stage)
    const pids = [victim.pid!, ...childrenOf(victim.pid!)]
    const description = `pause of ${describeNode(stage, victim)}`
    signalEach(pids, 'SIGSTOP')
    return Promise.resolve({
      description,
      holds: [victim.nodeId],
      heal: () => Promise.resolve(signalEach(pids, 'SIGCONT')),
    })
  },
}

export const rollingRestart: Nemesis = {
  name: 'rolling-restart',
  does: 'rolling restart with SIGTERM',
  reach: 'minority',
  target: 'alone',
  needs: [],
  managedOnly: false,
  async strike(stage) {
    for (const node of stage.cluster.nodes) {
      await whole(stage)
      await node.terminate()
      await node.start()
    }
    return { description: 'rolling restart of all nodes', heal: () => Promise.resolve() }
  },
}

export async function startAll(nodes: readonly ChaosNode[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.start()))
}

async function whole({ view, cluster }: Stage): Promise<void> {
  const copies = Math.min(3, cluster.nodes.length)
  await eventually(() => view.partitions().every(({ isr, leader }) => leader >= 0 && isr.length >= copies), {
    what: 'all replicas are in sync before the next restart',
    withinMs: 60_000,
    everyMs: 50,
  })
}
