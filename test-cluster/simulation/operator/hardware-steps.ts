/** A disk or a whole broker fails, and the operator replaces its replicas. The hardware may work again afterwards. */
import type { Random } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import type { NodeId, PlacementPlanReport, PlacementStatusReport } from '@kavka/protocol'
import { nodeAway, nodeBack } from './node-steps.ts'
import { pickFrom, pickIfAny } from './operator-load.ts'
import { completes, failDisk, recommission, repairDisk, startOperation, uncordon } from './placement-steps.ts'
import type { Scene, Step } from './scene.ts'

/** Once the command reports completion, the disk is discarded. Otherwise it returns, perhaps during the rebuild. */
export const rebuildFailedDisk: Step = async (scene, random) => {
  const { hosts, copies, commands, load, world } = scene
  const id = pickIfAny(random, hosts.running)
  if (id === undefined) return
  const directory = pickFrom(random, load.dataDirectories)
  await hosts.stop(id, pickFrom(random, ['clean', 'kill'] as const))
  failDisk(scene, id, directory)
  scene.cluster.machine(id).disk.syncDirectory('/')
  hosts.start(id)
  const hasJoined = await scene.until(
    () => hosts.isCurrent(id) && scene.image.brokers.get(id)!.logDirs.length === 1,
    20_000,
  )
  const command = pickFrom(random, ['cluster rebalance', `broker drain-disk ${id} ${directory}`, null])
  if (command === null) await rebuildContinuously(scene, random)
  const operationId = command !== null && hasJoined ? await startOperation(scene, command, random) : null
  const course = pickFrom(random, ['waits', 'waits', 'waits', 'node fails', 'disk returns'] as const)
  if (course !== 'waits') await scene.sleep(1_000 * random.unit())
  if (course === 'node fails') await nodeAway(scene, random)
  // A rebalance leaves a broker alone that is down, so its completion then says nothing about the disk.
  const isWatched = operationId !== null && course !== 'disk returns' && !hosts.down.includes(id)
  const isCompleted = isWatched && (await completes(scene, operationId))
  await hosts.stop(id, pickFrom(random, ['clean', 'kill'] as const))
  repairDisk(scene, id, directory)
  if (isCompleted && random.below(3) > 0) {
    copies.discarding(() => hosts.erase(id, [directory]))
    world.probes.hit('failed disk discarded after a rebuild')
  } else world.probes.hit('failed disk returned')
  hosts.start(id)
  if (course === 'node fails') await nodeBack(scene, random)
  await commands.kavka('cluster rebalance --cancel')
  await uncordon(scene, id)
}

/** The default wait of 15 minutes would take most of the run. */
async function rebuildContinuously(scene: Scene, random: Random): Promise<void> {
  const { commands, world } = scene
  await setWaits(scene, '2000')
  await commands.kavka('cluster rebalance --continuous on')
  const before = scene.image.placement.operation?.id
  const isRebuilding = (): boolean => {
    const { operation } = scene.image.placement
    return operation?.type === 'rebuild' && operation.id !== before
  }
  if (await scene.until(isRebuilding, 10_000)) world.probes.hit('failed disk rebuilt automatically')
  await scene.sleep(3_000 * random.unit())
  await commands.kavka('cluster rebalance --continuous off')
  await setWaits(scene, null)
}

/** Null restores the defaults. */
async function setWaits({ commands }: Scene, value: string | null): Promise<void> {
  await commands.withClient(`set the waits of continuous rebalancing to ${value}`, async (client) => {
    const names = ['kavka.rebalance.broker.down.ms', 'kavka.rebalance.interval.ms']
    const configs = names.map((name) => ({ name, configOperation: value === null ? 1 : 0, value }))
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '', configs }]
    return (await client.toController('IncrementalAlterConfigs', { resources })).responses[0]?.errorCode
  })
}

/**
 * The operator decommissions a broker that is dead, isolated or even healthy. Only the partitions that the command
 * lists may lose their records, and only with consent. Their bytes must still be there if the broker returns.
 */
export const removeLostBroker: Step = async (scene, random) => {
  const { hosts, copies, commands, cluster, load, world } = scene
  const id = pickIfAny(
    random,
    hosts.running.filter((one) => load.voterCount > 1 || one !== 1),
  )
  if (id === undefined || hosts.down.length > 0) return
  const state = pickFrom(random, ['dead', 'dead', 'isolated', 'healthy'] as const)
  const others = state === 'isolated' ? hosts.members.filter((one) => one !== id) : []
  if (state === 'dead') await hosts.stop(id, 'power')
  for (const other of others)
    for (const [from, to] of [
      [id, other],
      [other, id],
    ])
      cluster.network.block(from!, to!, 'lossy')
  if (state !== 'healthy') await scene.until(() => scene.image.brokers.get(id)?.fenced !== false, 30_000)
  // As in Kafka, an isolated broker still acknowledges writes to its only replicas. No consent could cover those.
  scene.ledger.isPaused = state === 'isolated'
  if (state === 'isolated') await scene.sleep(1_000)
  const hasConsent = random.below(3) > 0
  await commands.kavka('cluster rebalance --cancel')
  // The command can time out after it has taken effect, so the loss is accepted for what it could have listed.
  if (hasConsent) giveUpOnlyReplicas(scene, id, state !== 'healthy')
  const line = `broker decommission ${id} --keep-controller --yes --detach ${hasConsent ? '--accept-data-loss' : '--force'}`
  const output = await commands.kavka<Partial<PlacementStatusReport> & { readonly plan: PlacementPlanReport | null }>(
    line,
  )
  if ((output?.plan?.abandoned?.length ?? 0) > 0) world.probes.hit('partition abandoned')
  if (output?.operation != null) await completes(scene, output.operation.id)
  copies.audit()
  for (const other of others)
    for (const [from, to] of [
      [id, other],
      [other, id],
    ])
      cluster.network.unblock(from!, to!)
  // An isolated broker forwards the command once it is connected again, which must not happen after the recommission.
  if (output === null && state === 'isolated') await scene.sleep(5_000)
  await recommission(scene, id)
  scene.ledger.isPaused = false
}

function giveUpOnlyReplicas({ ledger, copies, image, world }: Scene, id: NodeId, isLost: boolean): void {
  for (const topic of isLost ? image.topics.byId.values() : []) {
    const lost = topic.partitions.filter(({ replicas }) => replicas.join() === String(id)).map((one) => one.partition)
    if (lost.length === 0) continue
    const lineage = ledger.lineageOf(topic.id, image)
    if (lineage === null) copies.giveUpCoordinatorState(topic.name)
    lineage?.giveUpTails(lost, world.nowMs)
    for (const ack of lineage?.acks ?? [])
      if (ack.claim === 'served' && lost.includes(ack.batch.partition)) ack.claim = 'kept'
  }
}
