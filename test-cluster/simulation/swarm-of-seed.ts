import type { Random } from '@kavka/kernel'
import { withApplications } from './applications/application-load.ts'
import { withBackup } from './backup/backup-load.ts'
import { FIRST_LINK_SEED, withLink } from './link/link-load.ts'
import { withOperator } from './operator/operator-load.ts'
import { withStreams } from './streams/streams-load.ts'
import { chooseSwarm } from './swarm.ts'
import type { SwarmOptions } from './swarm.ts'
import { chooseTiering } from './tiering/tier-load.ts'
import { World } from './world/world.ts'

/** Returns the options that a seed chooses. Every third seed has the operator profile. */
export function swarmOf(seed: number): SwarmOptions {
  const world = new World({ seed })
  const random = world.random('swarm')
  const chosen = withDrive(chooseSwarm(random), world.random('drive'))
  if (seed >= FIRST_LINK_SEED) return withLink(chosen, random)
  const swarm = seed % 3 === 0 ? withOperator(chosen, random) : chosen
  const withBucket = withBackup({ ...swarm, tiering: chooseTiering(random) }, random)
  const loaded = withStreams(withApplications(withBucket, world.random('applications')), world.random('streams'))
  return withReadErrors(withOverload(loaded, world.random('overload')), world.random('read-errors'))
}

/** A read error can stop a node and cost its page cache, so the seed must sync before it acknowledges. */
function withReadErrors(swarm: SwarmOptions, random: Random): SwarmOptions {
  const isPossible = swarm.operator === null && swarm.durability === 'synced'
  return isPossible && random.below(2) === 0 ? { ...swarm, extraReadErrors: 2 + random.below(4) } : swarm
}

function withDrive(swarm: SwarmOptions, random: Random): SwarmOptions {
  return { ...swarm, disk: { ...swarm.disk, isWindowsDrive: random.below(4) === 0 } }
}

/** An overload must be the first fault, like a sick node. Lost messages would be a second cause of stalls. */
function withOverload(swarm: SwarmOptions, random: Random): SwarmOptions {
  const { operator, nodeCount, faultKinds, network } = swarm
  const isPossible =
    operator === null && nodeCount > 2 && network.dropProbability === 0 && !faultKinds.includes('sick-node')
  return isPossible && random.below(2) === 0 ? { ...swarm, faultKinds: [...faultKinds, 'overload'] } : swarm
}
