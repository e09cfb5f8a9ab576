/** Finds the replicas on the failed disks of running brokers. */
import { directoryOf, isActive, isDirectoryOffline, partitionsOn } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import type { Goal } from './broker-roles.ts'
import { nameOf } from './survey.ts'
import type { Survey } from './survey.ts'

export interface FailedReplica {
  readonly broker: NodeId
  readonly path: string
  /** Whether the broker can rebuild the replica on another of its disks. */
  readonly mayStay: boolean
}

/** Keyed by `nameOf`. */
export function failedReplicasIn(image: IndexedImage, survey: Survey): ReadonlyMap<string, readonly FailedReplica[]> {
  const failed = new Map<string, FailedReplica[]>()
  for (const broker of image.brokers.keys()) {
    const directories = survey.get(broker) ?? []
    const offline = directories.filter(({ isOnline }) => !isOnline)
    if (offline.length === 0 || !isActive(image, broker)) continue
    const present = new Set(directories.flatMap(({ replicas }) => replicas.filter((one) => !one.isFuture).map(nameOf)))
    for (const { topic, registration } of partitionsOn(image, broker)) {
      const name = nameOf({ topic: topic.name, partition: registration.partition })
      // The controller learns of a failure only after a read or a write has failed.
      const holder = offline.find(({ id }) => id === directoryOf(registration, broker))
      const isKnown = isDirectoryOffline(image, registration, broker)
      if (present.has(name) || (holder === undefined && !isKnown)) continue
      const mayStay = isKnown && !registration.isr.includes(broker)
      failed.getOrInsert(name, []).push({ broker, path: (holder ?? offline[0]!).path, mayStay })
    }
  }
  return failed
}

/** Whether the operation replaces the replicas on the failed disks of the broker. */
export function rebuildsDisksOf({ type, brokers, isAutomatic }: Goal, survey: Survey, broker: NodeId): boolean {
  if (type === 'rebalance') return !isAutomatic
  if (!brokers.includes(broker)) return false
  const isDrained = survey.get(broker)?.some(({ isOnline, isCordoned }) => isCordoned && !isOnline) === true
  return type === 'rebuild' || (type === 'drain' && isDrained)
}
