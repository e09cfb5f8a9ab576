/** Admin requests that disturb the workloads: changes of topics and configs, elections and record deletions. */
import type { Admin } from '../clients/admin.ts'
import { PASSING_TOPICS } from '../clients/topic-admin.ts'
import type { Cluster } from '../cluster.ts'
import type { PlannedFault } from './fault-plan.ts'

const DELETE_MS_MAX = 2_000

export class AdminFaults {
  readonly #cluster: Cluster
  readonly #admin: Admin

  constructor(cluster: Cluster, admin: Admin) {
    this.#cluster = cluster
    this.#admin = admin
  }

  async administer({ kind, dice }: PlannedFault): Promise<void> {
    const topic = PASSING_TOPICS[Math.floor(dice[2]! * PASSING_TOPICS.length)]!
    const { probes } = this.#cluster.world
    const exists = this.#cluster.image.topics.byName.get(topic)
    switch (kind) {
      case 'create-topic':
        await this.#admin.createTopic(topic, 1 + Math.floor(dice[3]! * 3), {})
        return
      case 'delete-topic':
        return await this.#admin.deleteTopic(topic)
      case 'recreate-topic':
        await this.#admin.deleteTopic(topic)
        if ((await this.#admin.createTopic(topic, 1 + Math.floor(dice[3]! * 3), {})) && exists !== undefined)
          probes.hit('topic created again')
        return
      case 'add-partitions':
        if (exists === undefined) return
        probes.hit('partitions added')
        return await this.#admin.addPartitions(topic, exists.partitions.length + 1)
      case 'alter-config':
        probes.hit('config changed')
        if (dice[3]! < 0.4)
          return await this.#admin.alterConfig(topic, 'min.insync.replicas', dice[3]! < 0.2 ? '1' : '2')
        return await this.#admin.alterConfig(topic, 'max.message.bytes', dice[3]! < 0.7 ? '100000' : '1000000')
      case 'elect-leaders':
        probes.hit('preferred election')
        return await this.#admin.electLeaders()
      case 'delete-records':
        return await this.#deleteRecords(dice[3]!)
      default:
    }
  }

  async #deleteRecords(die: number): Promise<void> {
    const { client } = this.#admin
    await client.refresh()
    const names = [...client.partitions].filter(([name, { leader }]) => !name.startsWith('__') && leader !== null)
    const [name, info] = names[Math.floor(die * names.length)] ?? [null, null]
    if (name === null) return
    const at = name.lastIndexOf('-')
    const topicPartition = { topic: name.slice(0, at), partition: Number(name.slice(at + 1)) }
    const { committedEnd } = this.#cluster.replication.truth.of(
      info.topicId,
      topicPartition.topic,
      topicPartition.partition,
    )
    const isDone = await this.#admin.deleteRecords(
      info.leader!,
      topicPartition,
      Math.floor(committedEnd / 2),
      DELETE_MS_MAX,
    )
    if (isDone) this.#cluster.world.probes.hit('records deleted')
  }
}
