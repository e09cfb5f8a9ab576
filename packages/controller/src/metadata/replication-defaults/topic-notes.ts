/**
 * The state behind the replication defaults. It is stored as configs of a resource type that no API reads or writes, so
 * clients never copy it, and earlier releases keep it in their snapshots.
 */
import { ConfigResourceType } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { resourceKey } from '../image.ts'
import type { MetadataImage } from '../image.ts'
import type { ConfigRecord } from '../records.ts'

interface Notes {
  /** Of a topic: the replication factor up to which it gains replicas. */
  'wanted.replicas': `${number}`
  /** Of a topic: its `min.insync.replicas=1` was set by the controller. */
  'min.isr.lowered': 'true'
  /** Of the cluster: who set the cluster-wide `min.insync.replicas`. Absent while it has its initial value. */
  'min.isr.source': 'default' | 'operator'
}

export const OF_CLUSTER = 'cluster'
type Subject = Uuid | typeof OF_CLUSTER

const resourceType = ConfigResourceType.BROKER_LOGGER
const PREFIX = 'replication/'

export function noteOf<Name extends keyof Notes>(
  { configs }: MetadataImage,
  subject: Subject,
  name: Name,
): Notes[Name] | undefined {
  return configs.get(resourceKey(resourceType, PREFIX + subject))?.get(name) as Notes[Name] | undefined
}

export function noteRecord<Name extends keyof Notes>(
  subject: Subject,
  name: Name,
  value: Notes[Name] | null,
): ConfigRecord {
  return { kind: 'config', resourceType, resourceName: PREFIX + subject, name, value }
}

export function isNote(record: ConfigRecord): boolean {
  return record.resourceType === resourceType && record.resourceName.startsWith(PREFIX)
}

/** Returns null unless the record is a note with this name. */
export function subjectOf(record: ConfigRecord, name: keyof Notes): Subject | null {
  return isNote(record) && record.name === name ? (record.resourceName.slice(PREFIX.length) as Subject) : null
}

/** Yields the records that remove the notes of deleted topics. */
export function* orphanedNotes({ configs, topics }: MetadataImage): Generator<ConfigRecord> {
  const start = resourceKey(resourceType, PREFIX)
  for (const [key, notes] of configs) {
    if (!key.startsWith(start)) continue
    const subject = key.slice(start.length) as Subject
    if (subject === OF_CLUSTER || topics.byId.has(subject)) continue
    for (const name of notes.keys()) yield noteRecord(subject, name as keyof Notes, null)
  }
}
