import { withBackup } from './backup/backup-load.ts'
import { FIRST_LINK_SEED, withLink } from './link/link-load.ts'
import { mutants as allMutants } from './mutants/mutants.ts'
import { isOperatorTrouble, withOperator } from './operator/operator-load.ts'
import { regressionSeeds as allRegressionSeeds } from './regression-seeds.ts'
import { chooseSwarm } from './swarm.ts'
import type { SwarmOptions } from './swarm.ts'
import { chooseTiering } from './tiering/tier-load.ts'
import { World } from './world/world.ts'

/** Mutants without a recorded seed are detected by one of the seeds up to this one. */
const FIRST_SEEDS = 20

const withoutBackup = [
  ...allMutants.filter(({ takes }) => takes !== 'backup'),
  ...allRegressionSeeds.filter(({ hasBackup }) => hasBackup !== true),
]
// The seeds that are pinned for tiered storage or the backup choose their options like any new seed.
const mutants = allMutants.filter(({ takes }) => takes !== 'tiering' && takes !== 'backup')
const regressionSeeds = allRegressionSeeds.filter(({ hasTiering, hasBackup }) => (hasTiering ?? hasBackup) !== true)

/** A link seed chooses the same options whether or not it is recorded. */
const FOR_LINKS = {
  mayBeCalm: false,
  mayChangeVoters: false,
  compresses: false,
  mayDetectSilence: true,
  mayLimitMemory: false,
  mayKeepTrash: true,
}

/** Returns the options that a seed chooses. */
export function swarmOf(seed: number): SwarmOptions {
  const world = new World({ seed })
  if (seed >= FIRST_LINK_SEED)
    return withLink(
      chooseSwarm((purpose) => world.random(purpose), FOR_LINKS),
      world.random('link'),
      { hasAcls: world.random('link access').below(2) === 0, hasShareGroup: seed % 5 === 1 },
    )
  const staysIntense = regressionSeeds.some((known) => known.seed === seed && known.staysIntense === true)
  const mayChangeVoters = regressionSeeds.every((known) => known.seed !== seed || known.changesVoters === true)
  // Few mutants are pinned to a multiple of eight.
  const compresses = seed % 8 === 0 && regressionSeeds.every((known) => known.seed !== seed)
  // Pings would change the course of the seeds that regressions and other mutants are pinned to.
  const pinned = [
    ...regressionSeeds,
    ...mutants.filter(({ takes, world: small }) => takes !== 'silent-host' && small === undefined),
  ]
  const mayDetectSilence = pinned.every((known) => known.seed !== seed)
  const mayLimitMemory = [...regressionSeeds, ...mutants].every((known) => known.seed !== seed)
  const isFree = [
    ...regressionSeeds.filter(({ hasOperator }) => hasOperator !== true),
    ...mutants.filter(({ takes, world: small }) => !isOperatorTrouble(takes) && small === undefined),
  ].every((known) => known.seed !== seed)
  const chosen = chooseSwarm((purpose) => world.random(purpose), {
    mayBeCalm: !staysIntense,
    mayChangeVoters,
    compresses,
    mayDetectSilence,
    mayLimitMemory,
    mayKeepTrash: isFree,
  })
  const swarm = isFree && seed > FIRST_SEEDS && seed % 3 === 0 ? withOperator(chosen, world.random('operator')) : chosen
  // Probes and a bucket would change the course of the pinned seeds too.
  const isNew = mayLimitMemory && seed > FIRST_SEEDS
  const tiering = isNew ? chooseTiering(world.random('tiering')) : null
  const withFastLoads = [...allMutants, ...allRegressionSeeds.filter((known) => known.loadsSlowly !== true)]
  const maySlowLoads = seed > FIRST_SEEDS && withFastLoads.every((known) => known.seed !== seed)
  const loadsSlowly = maySlowLoads && world.random('snapshot loads').below(4) > 0
  const tiered = { ...swarm, changesAddresses: isNew && seed % 2 === 1, loadsSlowly, tiering }
  const mayBackUp = isNew && withoutBackup.every((known) => known.seed !== seed)
  return mayBackUp ? withBackup(tiered, world.random('backup')) : tiered
}
