/** The end of a run: all nodes return, the deleted topics are restored, and every intact record must be served. */
import { ConfigResourceType } from '@kavka/protocol'
import { describeAck, keyOf } from './ledger.ts'
import type { Ack, LiveTopic } from './ledger.ts'
import { electLeaderless } from './election-steps.ts'
import type { Reader } from './reader.ts'
import { ALL_PARTITIONS } from './scene.ts'
import type { Scene } from './scene.ts'
import { listTrash, restoreTopic } from './topic-steps.ts'
import type { TransactionalWriter } from './transactional-writer.ts'

const HEAL_MS_MAX = 60_000
const READ_MS_MAX = 60_000
const PURGE_MS_MAX = 10_000

export async function judgeAtTheEnd(scene: Scene, reader: Reader, pipeline: TransactionalWriter): Promise<void> {
  const { world, ledger, copies } = scene
  world.note('healing')
  await heal(scene)
  // These writes show whether offsets are reused.
  await scene.sleep(1_500)
  ledger.isWriting = false
  for (const [index, topic] of ((await listTrash(scene)) ?? []).entries())
    for (let attempt = 0; attempt < 2 && topic.lineage.purge === 'none' && !isLive(topic.lineage); attempt++)
      await restoreTopic(scene, topic, `restored-${index}`, true)
  // A transaction that has lost its marker or its coordinator delays a restore for `transaction.max.timeout.ms`.
  const waiting = ((await listTrash(scene)) ?? [])
    .filter(
      ({ restore, lineage }) =>
        (restore?.openTransactions ?? 0) > 0 && ALL_PARTITIONS.some((one) => scene.history.mayHang(lineage, one)),
    )
    .map(({ lineage }) => lineage)
  await heal(scene)
  copies.audit()
  for (const topic of scene.topics) {
    for (const { partition } of topic.partitions) await judgeServed(scene, reader, topic, partition)
    await pipeline.checkOffset(topic.id)
  }
  copies.audit()
  // A flipped byte that no one has read is still in its replica.
  if (scene.flipped.size === 0) for (const topic of scene.topics) copies.judgeInSync(topic)
  for (const lineage of ledger.lineages) {
    if (isLive(lineage) || copies.mayBeErased(lineage) || waiting.includes(lineage)) continue
    const owed = lineage.acks.find((ack) => scene.history.isOwed(ack))
    world.judge('D3 IntactRecordIsServed', owed === undefined, () => ({
      problem: 'the topic does not exist and cannot be restored',
      missing: describeAck(owed!),
      copies: copies.placesOf(owed!),
    }))
  }
  const isErased = await scene.until(() => copies.purgedLeftover() === null, PURGE_MS_MAX, 2_000)
  world.judge('D5 PurgedLeavesTheDisks', isErased, () => ({ left: copies.purgedLeftover() }))

  function isLive(lineage: LiveTopic['lineage']): boolean {
    return scene.topics.some((topic) => topic.lineage === lineage)
  }
}

/** If waiting does not help, the operator corrects the files that a node rejects and overrides stalled elections. */
async function heal(scene: Scene): Promise<void> {
  const { hosts, world } = scene
  if (await scene.heal(HEAL_MS_MAX / 2)) return
  for (const [id, repair] of hosts.repairs) {
    await hosts.stop(id, 'clean')
    repair()
    hosts.start(id)
  }
  await scene.heal(HEAL_MS_MAX / 3)
  await electLeaderless(scene)
  await scene.heal(HEAL_MS_MAX / 6)
  // This is the documented way to give up a partition whose only replica was on a lost disk.
  for (const { name, partitions } of scene.image.topics.byId.values()) {
    if (partitions.every(({ leader }) => leader !== null)) continue
    await scene.commands.withClient(`enable unclean elections for ${name}`, async (client) => {
      const configs = [{ name: 'unclean.leader.election.enable', configOperation: 0, value: 'true' }]
      const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: name, configs }]
      return (await client.toController('IncrementalAlterConfigs', { resources })).responses[0]?.errorCode
    })
  }
  world.judge('L1 ClusterHeals', await scene.heal(HEAL_MS_MAX), () => ({ problem: hosts.problem() }))
}

/** D3. Open transactions get time to end, and corrupt replicas get time to be repaired. */
async function judgeServed(scene: Scene, reader: Reader, topic: LiveTopic, partition: number): Promise<void> {
  const { world, history, copies } = scene
  const { lineage } = topic
  const isolation = history.mayHang(lineage, partition) ? 'uncommitted' : 'committed'
  const untilMs = world.nowMs + READ_MS_MAX
  let missing: Ack[] = []
  let problem: string | null = null
  do {
    await reader.client.refresh()
    const info = await reader.client.infoOf({ topic: topic.name, partition })
    const target = info && { topic: topic.name, partition, ...info }
    const read = target && (await reader.read(target, null, isolation))
    problem = read === null ? 'no metadata' : read.problem
    const absent = lineage.acks.filter(
      (ack) => ack.batch.partition === partition && read?.batches.has(keyOf(ack)) !== true,
    )
    missing = absent.filter((ack) => history.isOwed(ack))
    if (missing.length === 0 && target !== null) {
      for (const ack of absent) history.notServed(ack)
      await reader.consume(target)
      break
    }
    await scene.sleep(2_000)
    copies.audit()
  } while (world.nowMs < untilMs)
  world.judge('D3 IntactRecordIsServed', missing.length === 0, () => ({
    topic: topic.name,
    problem,
    count: missing.length,
    first: describeAck(missing[0]!),
    transaction: missing[0]!.batch.transaction,
    copies: copies.placesOf(missing[0]!),
  }))
}
