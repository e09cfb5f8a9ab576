/** Short descriptions of the changes that a request's records make. Values are omitted because some are secrets. */
import { entryText } from '../metadata/acls/entry-text.ts'
import { isCopyOwner } from '../metadata/configs/dead-letter-copies.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { isNote } from '../metadata/replication-defaults/topic-notes.ts'

const THINGS_MAX = 20

const resourceNames: Readonly<Record<number, string>> = {
  2: 'topic',
  4: 'broker',
  8: 'broker logger',
  16: 'client metrics',
  32: 'group',
}

type Words = {
  readonly [Kind in MetadataRecord['kind']]?: (
    record: MetadataRecord & { readonly kind: Kind },
    image: MetadataImage,
  ) => string
}

/** Record kinds not listed here are side effects of other records. */
const words: Words = {
  topic: ({ name }) => `topic ${name} created`,
  'remove-topic': ({ topicId }, image) => `topic ${nameOf(topicId, image)} deleted`,
  'trash-state': ({ topicId, state, restoreName }, { trash }) =>
    `deleted topic ${trash.get(topicId)?.topic.name} ${state === 'restoring' ? `being restored as ${restoreName}` : state}`,
  partition: ({ topicId, partition }, image) => `partition ${nameOf(topicId, image)}-${partition} created`,
  'partition-change': ({ topicId, partition }, image) => `partition ${nameOf(topicId, image)}-${partition}`,
  config: ({ resourceType, resourceName, name, value }) => {
    if (isCopyOwner({ resourceType, resourceName }))
      return `${name} of ${resourceName} ${value === null ? 'removed' : 'set'}`
    return `${name} of ${resourceNames[resourceType]} ${resourceName === '' ? '(default)' : resourceName} ${value === null ? 'removed' : 'set'}`
  },
  'feature-level': ({ name, level }) => `${name} ${level}`,
  'schema-id-reservation': ({ ceiling }) => `schema IDs reserved up to ${ceiling}`,
  'unregister-broker': ({ brokerId }) => `broker ${brokerId} unregistered`,
  'unregister-controller': ({ controllerId }) => `controller ${controllerId} unregistered`,
  'placement-operation': ({ type, state }) => `${type} operation ${state}`,
  'broker-mode': ({ brokerId, mode }) => `broker ${brokerId} ${mode ?? 'in service'}`,
  'access-control-entry': (entry) => `${entryText(entry)} created`,
  'remove-access-control-entry': ({ id }, { acls }) => {
    const entry = acls.byId.get(id)
    return `${entry === undefined ? `entry ${id}` : entryText(entry)} removed`
  },
  'client-quota': ({ entity, key }) =>
    `${key} of ${entity.map(({ entityType, entityName }) => `${entityType} ${entityName ?? '(default)'}`).join(', ')}`,
  'user-scram-credential': ({ name }) => `credential of ${name} set`,
  'remove-user-scram-credential': ({ name }) => `credential of ${name} removed`,
  'delegation-token': ({ tokenId, owner }) => `token ${tokenId} of ${owner} issued or renewed`,
  'remove-delegation-token': ({ tokenId }, { delegationTokens }) =>
    `token ${tokenId} of ${delegationTokens.get(tokenId)?.owner} ended`,
}

/** `image` is the state before the records are applied. */
export function changedThings(records: readonly MetadataRecord[], image: MetadataImage): string[] {
  const created = new Set(records.flatMap((record) => (record.kind === 'topic' ? [record.topicId] : [])))
  const things: string[] = []
  for (const record of records) {
    if (record.kind === 'partition' && created.has(record.topicId)) continue
    // Notes are the controller's own state, which no user can read or set.
    if (record.kind === 'config' && isNote(record)) continue
    const describe = words[record.kind] as ((record: MetadataRecord, image: MetadataImage) => string) | undefined
    if (describe === undefined) continue
    if (things.length === THINGS_MAX) return [...things, '…']
    things.push(describe(record, image))
  }
  return things
}

function nameOf(topicId: string, { topics }: MetadataImage): string {
  return topics.byId.get(topicId as never)?.name ?? topicId
}
