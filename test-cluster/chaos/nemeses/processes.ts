/** Process nemeses: kill, pause and restart. */
import { describeNode, processNemeses, someLeader } from '@kavka/chaos'
import { eventually } from '../../support/process/eventually.ts'
import { childrenOf, isAlive, signalEach } from '../machine/child-processes.ts'
import type { Nemesis } from './nemesis.ts'

export const kill: Nemesis = { ...processNemeses.kill, needs: [], managedOnly: false }
export const killAll: Nemesis = { ...processNemeses.killAll, needs: [], managedOnly: false }
export const pause: Nemesis = { ...processNemeses.pause, needs: [], managedOnly: true }
export const rollingRestart: Nemesis = { ...processNemeses.rollingRestart, needs: [], managedOnly: false }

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
    const heal = async (): Promise<void> => {
      await eventually(isRestarted, { what: 'the supervisor restarts the broker', withinMs: 60_000 })
    }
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
