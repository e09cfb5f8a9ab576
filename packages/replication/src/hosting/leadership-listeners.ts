import type { LeadershipListener } from '../api.ts'
import type { RoleChange } from '../partition/partition-role.ts'
import type { Partition } from '../partition/partition.ts'

/** Listeners for leadership changes of this broker, by topic. */
export class LeadershipListeners {
  readonly #byTopic = new Map<string, LeadershipListener[]>()

  add(topic: string, listener: LeadershipListener): void {
    this.#byTopic.getOrInsert(topic, []).push(listener)
  }

  tell(partition: Partition, change: RoleChange): void {
    if ((change.elected === null && change.resigned === null) || partition.lineage.access === 'loading') return
    for (const listener of this.#byTopic.get(partition.topicPartition.topic) ?? []) {
      if (change.resigned !== null) listener.resigned(partition.partition, change.resigned)
      if (change.elected !== null) listener.elected(partition.partition, change.elected)
    }
  }
}
