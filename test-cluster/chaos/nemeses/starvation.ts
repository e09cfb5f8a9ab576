import { describeNode, someLeader } from '@kavka/chaos'
import { earlyFencings } from '../../support/process/early-fencings.ts'
import { ManagedNode } from '../cluster/managed-node.ts'
import { starve } from '../machine/cpu-hogs.ts'
import type { Nemesis } from './nemesis.ts'

export const cpuStarvation: Nemesis = {
  name: 'cpu-starvation',
  does: 'one node or all nodes get almost no CPU; none may be fenced as silent',
  reach: 'majority',
  target: 'alone',
  needs: ['priorities'],
  managedOnly: true,
  strike(stage) {
    const { nodes } = stage.cluster
    const victim = stage.random.below(2) === 0 ? someLeader(stage) : null
    const processes = nodes.flatMap((node) => (node instanceof ManagedNode ? node.process : []))
    const fencedBefore = earlyFencings(processes).length
    const starved = starve((victim === null ? nodes : [victim]).map(({ pid }) => pid!))
    return Promise.resolve({
      description: `CPU starvation of ${victim === null ? 'all nodes' : describeNode(stage, victim)}`,
      heal: () => {
        starved.heal()
        if (earlyFencings(processes).length === fencedBefore) return Promise.resolve()
        return Promise.reject(new Error('a starved broker was fenced as silent'))
      },
    })
  },
}
