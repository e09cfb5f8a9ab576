/** Disks run out of bytes or inodes while the clients work, and the operator frees them. */
import { AcknowledgedRecords } from '../space/acknowledged-records.ts'
import { REMEDIES } from '../space/ballast.ts'
import { RESTARTS, Shortage } from '../space/shortage.ts'
import { describeAck, keyOf } from './ledger.ts'
import { pickFrom } from './operator-load.ts'
import { Reader } from './reader.ts'
import type { Scene, Step } from './scene.ts'

const READER_ADDRESS = 106

export const exhaustDisks: Step = async (scene, random) => {
  const { hosts, world, commands } = scene
  if (!(await scene.heal())) return
  const kafka = commands.connect()
  const reader = new Reader(scene, READER_ADDRESS)
  const shortage = new Shortage(`ballast${Math.floor(world.nowMs)}`, pickFrom(random, ['bytes', 'inodes'] as const), {
    scene,
    kafka,
    records: new AcknowledgedRecords(kafka),
    otherUnreadable: () => firstUnreadable(scene, reader),
  })
  await shortage.prepare()
  await scene.sleep(3_000 * random.unit())
  const cause = pickFrom(random, ['producers', 'all disks', 'one disk'] as const)
  world.probes.hit(cause === 'producers' ? 'producers filled the disks' : 'another program filled a disk')
  if (cause === 'producers') await shortage.fillWithRecords()
  else shortage.fill(cause === 'all disks' ? hosts.members : [pickFrom(random, hosts.members)])
  for (let round = random.below(3); ; round--) {
    await scene.sleep(random.unit() * pickFrom(random, [100, 5_000, 30_000]))
    await shortage.judgeWhileFull()
    if (round === 0) break
    await shortage.restart(pickFrom(random, RESTARTS))
  }
  await shortage.remedy(pickFrom(random, REMEDIES))
  await shortage.end()
  kafka.close()
}

/** A transaction that cannot end on a full disk holds back the last stable offset, so this read is uncommitted. */
async function firstUnreadable(scene: Scene, reader: Reader): Promise<string | null> {
  await reader.client.refresh()
  for (const { name, lineage, partitions } of scene.topics)
    for (const { partition } of partitions) {
      const owed = lineage.acks.filter((ack) => ack.batch.partition === partition && scene.history.isOwed(ack))
      const info = await reader.client.infoOf({ topic: name, partition })
      const read = info && (await reader.read({ topic: name, partition, ...info }, null, 'uncommitted'))
      const missing = owed.find((ack) => read?.batches.has(keyOf(ack)) !== true)
      if (missing !== undefined) return `${describeAck(missing)} is not served: ${read?.problem}`
    }
  return null
}
