/** The procedures and the mistakes that replace a metadata log. */
import { openStoredLog, ownEndpointsOf, recoverQuorum } from '@kavka/node'
import { uuidFromBytes } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { loseDisks } from './disk-steps.ts'
import { startInAnyOrder } from './node-steps.ts'
import { pickFrom } from './operator-load.ts'
import { ALL_PARTITIONS } from './scene.ts'
import type { Scene, Step } from './scene.ts'
import { deleteAny, recreate, restore } from './topic-steps.ts'

const FIRST = 1 as NodeId

/** One of three hosts is replaced, its metadata log included. */
export const replaceHost: Step = async (scene, random) => {
  const { hosts } = scene
  if (!(await hasThreeVoters(scene))) return
  const id = pickFrom(random, hosts.members)
  await hosts.stop(id, 'power')
  loseDisks(scene, [id], () => hosts.eraseHost(id))
  await scene.heal()
}

/** Two of three hosts are lost for good, and the operator follows docs/operate/controller-quorum.md. */
export const quorumRecover: Step = async (scene, random) => {
  const { hosts, cluster, world } = scene
  if (!(await hasThreeVoters(scene))) return
  const id = pickFrom(random, hosts.members)
  const lost = hosts.members.filter((other) => other !== id)
  hosts.crashAll('power')
  loseDisks(scene, lost, () => lost.forEach((other) => hosts.eraseHost(other)))
  const machine = cluster.machine(id)
  const opened = await openStoredLog(machine.store)
  if (!opened.ok || opened.value === null) throw new Error(`cannot open the metadata log of node ${id}`)
  const log = opened.value
  const directoryId = log.identity.directoryId ?? uuidFromBytes(Buffer.from(random.bytes(16)))
  const endpoints = ownEndpointsOf(machine.settings!, machine.settings!.layout.listeners)
  // The store completes its writes in the process that uses it.
  machine.storeClock.process = scene.process
  world.note(`$ kavka quorum recover --execute, on node ${id}`)
  await recoverQuorum(log, log, { id, directoryId, endpoints })
  world.probes.hit('quorum recovered')
  for (const one of hosts.members)
    hosts.configure(one, { key: 'controller.quorum.bootstrap.servers', ids: hosts.members })
  for (const one of [id, ...lost]) {
    hosts.start(one)
    await scene.sleep(random.unit() * pickFrom(random, [1_000, 12_000]))
  }
  await scene.heal()
}

/** After a power cut, node 1 has a new disk, and its start script formats it with `--standalone` again. */
export const formatAgain: Step = async (scene, random) => {
  const { hosts, ledger, world } = scene
  if (scene.load.quorum !== 'formatted' || !(await hasThreeVoters(scene))) return
  // Node 1 is a cluster of its own for a while, and what clients get from it means nothing.
  await pauseClients(scene)
  hosts.crashAll('power')
  loseDisks(scene, [FIRST], () => hosts.eraseHost(FIRST))
  hosts.format(FIRST, 'standalone')
  world.probes.hit('first controller formatted again')
  await asOutsiders(scene, [FIRST], async () => {
    await startInAnyOrder(scene, random)
    await scene.sleep(10_000 * random.unit())
    await hosts.stop(FIRST, 'kill')
  })
  scene.copies.destroying(() => hosts.eraseHost(FIRST))
  hosts.format(FIRST, 'no-initial-controllers')
  await scene.heal()
  ledger.isPaused = false
}

/** One node grows to three by a longer `controller.quorum.voters`. Only the new nodes may refuse to start. */
export const extendVoterList: Step = async (scene, random) => {
  const { hosts, cluster, ledger, world } = scene
  if (!(await scene.heal())) return
  const added = cluster.nodeIds.filter((id) => id !== FIRST)
  const quorum = { key: 'controller.quorum.voters', ids: cluster.nodeIds } as const
  await pauseClients(scene)
  world.probes.hit('voter list extended')
  await asOutsiders(scene, added, async () => {
    for (const id of added) hosts.configure(id, quorum)
    for (const id of added) hosts.start(id)
    await scene.sleep(2_000 + 6_000 * random.unit())
    await hosts.stop(FIRST, 'clean')
    hosts.configure(FIRST, quorum)
    hosts.start(FIRST)
    await scene.until(() => hosts.isCurrent(FIRST), 20_000)
    await scene.sleep(2_000)
    for (const id of added) if (!hosts.isCurrent(id)) await hosts.stop(id, 'kill')
  })
  hosts.members = cluster.nodeIds.filter((id) => cluster.node(id) !== null || id === FIRST)
  ledger.isPaused = false
}

/** The metadata logs are backed up, the topics change, and the backup is put back beside the newer partitions. */
export const olderMetadata: Step = async (scene, random) => {
  const { hosts, cluster, ledger, world } = scene
  if (random.below(3) > 0) await deleteAny(scene, random)
  if (!(await scene.heal())) return
  await stopAll(scene)
  const backups = hosts.members.map((id) => new Map(cluster.machine(id).store.content))
  await scene.heal()
  for (let count = 1 + random.below(3); count > 0; count--) {
    await pickFrom(random, [restore, restore, recreate, deleteAny])(scene, random)
    await scene.sleep(3_000 * random.unit())
  }
  await pauseClients(scene)
  await stopAll(scene)
  await scene.sleep(20_000 * random.unit())
  scene.copies.audit()
  world.note('the metadata logs are replaced with the backup')
  world.probes.hit('older metadata restored')
  for (const [index, id] of hosts.members.entries()) hosts.replaceStore(id, backups[index]!)
  // The backup knows nothing of the later topics, leaders and producers. Only the bytes must survive.
  for (const ack of ledger.acks()) if (ack.claim === 'served') ack.claim = 'kept'
  for (const lineage of ledger.lineages) lineage.giveUpTails(ALL_PARTITIONS, world.nowMs)
  ledger.coordinatorLostMs = world.nowMs
  ledger.isMetadataRewound = true
  cluster.bucket.isRewound = true
  await startInAnyOrder(scene, random)
  ledger.isPaused = false
  await scene.sleep(8_000)
}

async function hasThreeVoters(scene: Scene): Promise<boolean> {
  const hasAll = (): boolean => scene.hosts.problem() === null && scene.hosts.liveVoterCount === 3
  return scene.load.voterCount === 3 && (await scene.heal()) && (await scene.until(hasAll, 15_000))
}

async function stopAll({ hosts }: Scene): Promise<void> {
  for (const id of hosts.members.toReversed()) await hosts.stop(id, 'clean')
}

/** Waits for the requests in flight. */
async function pauseClients(scene: Scene): Promise<void> {
  scene.ledger.isPaused = true
  await scene.sleep(4_000)
}

async function asOutsiders({ hosts }: Scene, ids: readonly NodeId[], action: () => Promise<void>): Promise<void> {
  for (const id of ids) hosts.outsiders.add(id)
  await action()
  hosts.outsiders.clear()
}
