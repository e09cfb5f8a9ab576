import type { Machine } from '../machine/machine.ts'
import { clockJump } from './clocks.ts'
import { bitFlip, fdExhaustion, fullDisk, powerLoss, powerLossAll, slowDisk, syncError, wipeDisk } from './disks.ts'
import { flipAndCrash } from './flip-and-crash.ts'
import { heldFrames } from './held-frames.ts'
import { isolateEntirely, isolateLeader, lossyLink, onePair, oneWay, ring, silentHost, slowLink } from './network.ts'
import { metadataRot } from './metadata-rot.ts'
import type { Nemesis } from './nemesis.ts'
import { decommission, drainDisk, moveReplica, rebalance, replaceDisk } from './placement-actions.ts'
import { kill, killAll, killProcess, killSupervisor, pause, rollingRestart } from './processes.ts'
import { formatAgain, olderMetadata, recoverQuorum } from './quorum-actions.ts'
import { cpuStarvation } from './starvation.ts'
import { deleteAndRestore, purge, recreate } from './trash-actions.ts'

/** The operator's actions. They need a managed cluster with `isOperated`. */
export const operatorNemeses: readonly Nemesis[] = [
  deleteAndRestore,
  recreate,
  purge,
  rebalance,
  decommission,
  drainDisk,
  moveReplica,
  replaceDisk,
  recoverQuorum,
  formatAgain,
  olderMetadata,
]

export const allNemeses: readonly Nemesis[] = [
  kill,
  killAll,
  killProcess,
  killSupervisor,
  pause,
  rollingRestart,
  isolateLeader,
  isolateEntirely,
  oneWay,
  onePair,
  ring,
  slowLink,
  lossyLink,
  heldFrames,
  fullDisk,
  syncError,
  slowDisk,
  powerLoss,
  powerLossAll,
  bitFlip,
  flipAndCrash,
  wipeDisk,
  metadataRot,
  clockJump,
  fdExhaustion,
  silentHost,
  cpuStarvation,
  ...operatorNemeses,
]

/** These nemeses work on the process, the ports or the directories of a node's only broker. */
const singleProcessNemeses: ReadonlySet<Nemesis> = new Set([
  heldFrames,
  fullDisk,
  syncError,
  slowDisk,
  bitFlip,
  flipAndCrash,
  metadataRot,
  fdExhaustion,
  ...operatorNemeses,
])
const supervisorNemeses: ReadonlySet<Nemesis> = new Set([killProcess, killSupervisor])

/** Named groups of nemeses. */
const nemesisGroups: ReadonlyMap<string, readonly Nemesis[]> = new Map([
  ['all', allNemeses],
  ['partition', [isolateLeader, isolateEntirely, oneWay, onePair, ring]],
  ['network', [isolateLeader, isolateEntirely, oneWay, onePair, ring, slowLink, lossyLink, heldFrames, silentHost]],
  ['disk', [fullDisk, syncError, slowDisk, powerLoss, powerLossAll, bitFlip, flipAndCrash, wipeDisk, metadataRot]],
  ['operator', operatorNemeses],
  ['power', [powerLoss, powerLossAll]],
  ['process', [kill, killAll, killProcess, killSupervisor, pause, rollingRestart]],
  ['none', []],
])

/** Resolves a comma-separated list of nemesis and group names. Throws for an unknown name. */
export function nemesesNamed(list: string): Nemesis[] {
  const chosen = new Set<Nemesis>()
  for (const name of list
    .split(',')
    .map((one) => one.trim())
    .filter((one) => one !== '')) {
    const one = allNemeses.find((nemesis) => nemesis.name === name)
    const group = nemesisGroups.get(name)
    if (one === undefined && group === undefined)
      throw new Error(
        `unknown nemesis ${name}; valid names are ${[...nemesisGroups.keys(), ...allNemeses.map((each) => each.name)].join(', ')}`,
      )
    for (const nemesis of one === undefined ? group! : [one]) chosen.add(nemesis)
  }
  return [...chosen]
}

/** Returns the reason why the nemesis cannot run here, or null if it can. */
export function unsupportedReason(
  nemesis: Nemesis,
  machine: Machine,
  cluster: { readonly isManaged: boolean; readonly processes: number },
  canStop: boolean,
): string | null {
  if (!cluster.isManaged && nemesis.managedOnly) return 'it requires a managed cluster'
  if (!cluster.isManaged && !canStop) return 'no --start-command and --stop-command were given'
  if (cluster.processes === 1 && supervisorNemeses.has(nemesis)) return 'it requires --processes 2 or more'
  if (cluster.processes > 1 && singleProcessNemeses.has(nemesis)) return 'it requires one process on each node'
  for (const need of nemesis.needs) if (machine[need] !== null) return machine[need]
  return null
}
