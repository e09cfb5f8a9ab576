/** Mutants of the rules that give up replicas. The operator profile detects them. */
import type { Mutant } from './mutant.ts'

const PLACEMENT = 'packages/broker/src/placement'
const LOST_REPLICAS = 'packages/controller/src/metadata/placement-operations/lost-replicas.ts'

export const placementMutants: readonly Mutant[] = [
  {
    name: 'a rebalance completes although the only replica is on a failed disk',
    seed: 3024,
    takes: 'rebuild-failed-disk',
    proves: 'D7 VacatedDiskIsDisposable',
    file: `${PLACEMENT}/operation-plan.ts`,
    find: '    ...strandedOn(stranded, failed),\n',
    replace: '',
  },
  {
    name: 'a decommission gives up partitions without consent',
    seed: 11_148,
    takes: 'remove-lost-broker',
    file: `${PLACEMENT}/data-loss.ts`,
    find: 'return isUnclean && internalLossOf(topic, config) !== null',
    replace: 'return true',
  },
  {
    name: 'a decommission gives up partitions that are within reach',
    seed: 1503,
    takes: 'remove-lost-broker',
    file: LOST_REPLICAS,
    find: 'return registration.leader === null && registration.replicas.every(isOutOfReach)',
    replace: 'return true',
  },
  {
    name: 'an isolated broker deletes the only replica of an abandoned partition',
    seed: 3348,
    takes: 'remove-lost-broker',
    file: 'packages/replication/src/hosting/replica-departures.ts',
    find: 'if (after.replicas.some((id) => before.replicas.includes(id))) return true',
    replace: 'if (after.replicas.length > 0) return true',
  },
]
