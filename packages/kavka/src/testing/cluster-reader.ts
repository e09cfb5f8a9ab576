/** Implements `cluster.records` and `cluster.group`, which read from the leader until the result is as expected. */
import { GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { Group, RecordsWanted, StoredRecord } from '../testing.ts'
import type { ClusterView } from './cluster-view.ts'
import type { ClusterWaits } from './cluster-waits.ts'
import { groupOf } from './group-view.ts'
import { checkNames } from '../library/known-names.ts'
import type { KnownNames } from '../library/known-names.ts'
import { storedRecords } from './stored-records.ts'
import { TIMEOUT_MS } from './until.ts'

const wantedNames: KnownNames<RecordsWanted> = { count: true, partition: true, timeoutMs: true }

export class ClusterReader {
  readonly #view: ClusterView
  readonly #waits: ClusterWaits

  constructor(view: ClusterView, waits: ClusterWaits) {
    this.#view = view
    this.#waits = waits
  }

  async records(topic: string, wanted: RecordsWanted): Promise<StoredRecord[]> {
    checkNames('cluster.records', wanted, wantedNames)
    const { count = 0, partition, timeoutMs = TIMEOUT_MS } = wanted
    let there = 0
    return this.#waits.until(
      `${count} records in ${topic}`,
      async () => {
        // With all nodes down, the topic's content is unknown.
        if (![...this.#view.members.values()].some(({ isUp }) => isUp)) return null
        const partitions =
          partition === undefined
            ? Array.from({ length: this.#view.partitionCount(topic) }, (_, index) => index)
            : [partition]
        const found: StoredRecord[] = []
        for (const index of partitions) {
          if (this.#view.awaitsMarker({ topic, partition: index })) return null
          const leading = this.#view.leading(topic, index)
          const stored =
            leading === null
              ? null
              : await this.#waits.unlessReplaced(
                  leading.id,
                  { topic, partition: index },
                  storedRecords(leading.broker.replicas, { topic, partition: index }),
                )
          if (stored === null) return null
          for (const record of stored) found.push(record)
        }
        there = found.length
        return there >= count ? found : null
      },
      { timeoutMs, instead: () => `found ${there}` },
    )
  }

  group(id: string, isWanted: (group: Group) => boolean): Promise<Group> {
    let group: Group | null = null
    return this.#waits.until(
      `the expected state of group ${id}`,
      async () => {
        const coordinator = this.#view.coordinatorOf(id)
        const endOf = (topic: string, partition: number): number => {
          return (
            this.#view.leading(topic, partition)?.broker.replicas.partition({ topic, partition })?.highWatermark ?? 0
          )
        }
        group =
          coordinator === null
            ? null
            : await this.#waits.unlessReplaced(
                coordinator.id,
                { topic: GROUP_METADATA_TOPIC, partition: coordinator.partition },
                groupOf(id, coordinator.broker.groups, endOf),
              )
        return group !== null && isWanted(group) ? group : null
      },
      { instead: () => (group === null ? 'it has no coordinator' : `actual state: ${JSON.stringify(group)}`) },
    )
  }
}
