/** The metadata besides topics that a restore point stores: settings, ACLs, users and quotas. */
import { brokerConfigKeys } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import type { StartRestoreRequest, StartRestoreRequestSetting } from '@kavka/protocol'
import { hasEntry } from '../acls/same-entry.ts'
import { isCopyOwner } from '../configs/dead-letter-copies.ts'
import { clusterOverrides, MIN_INSYNC_REPLICAS } from '../effective-configs.ts'
import { currentForm } from '../features/legacy-records.ts'
import { imageParts } from '../image-parts.ts'
import { resourceKey, resourceOf } from '../image.ts'
import type { MetadataImage } from '../image.ts'
import { decodePartRecord, encodePartRecord } from '../part-records.ts'
import type { MetadataRecord } from '../records.ts'
import { withReservationSetting } from '../schema-ids/reservation.ts'

/** The lists of strings hold records of the metadata log in Base64. */
export interface ClusterSettings {
  readonly settings: readonly StartRestoreRequestSetting[]
  readonly acls: readonly string[]
  readonly users: readonly string[]
  readonly quotas: readonly string[]
}

/** These broker settings describe one deployment, or can hold its secrets. */
const OF_DEPLOYMENT =
  /^(listener|ssl\.|sasl\.|kavka\.backup\.|kavka\.bucket\.|kavka\.trace\.|kavka\.default\.replication\.factor$)/

/** A value of these in the new cluster does not show a choice of the operator. */
const SET_BY_KAVKA = [MIN_INSYNC_REPLICAS, brokerConfigKeys.kavkaSchemaRegistryReservedIds.name]

export function clusterSettingsOf(image: MetadataImage): ClusterSettings {
  const { acls, aclAddressRanges, scram, clientQuotas } = imageParts
  const encoded = (records: Iterable<Parameters<typeof encodePartRecord>[0]>): string[] =>
    Array.from(records, (record) => encodePartRecord(record).toString('base64'))
  const configs = new Map(image.configs).set(
    resourceKey(ConfigResourceType.BROKER, ''),
    withReservationSetting(image, clusterOverrides(image)),
  )
  return {
    settings: [...configs].flatMap(([key, overrides]) => {
      const { type: resourceType, name: resourceName } = resourceOf(key)
      return Array.from(overrides, ([name, value]) => ({ resourceType, resourceName, name, value })).filter(isPortable)
    }),
    acls: encoded([...aclAddressRanges.snapshot(image.aclAddressRanges), ...acls.snapshot(image.acls)]),
    users: encoded(scram.snapshot(image.scram)),
    quotas: encoded(clientQuotas.snapshot(image.clientQuotas)),
  }
}

/**
 * The new cluster keeps its own users and settings, so that the restore does not change its administrator's password.
 */
export function restoredSettings(image: MetadataImage, { records, settings }: StartRestoreRequest): MetadataRecord[] {
  const decoded = records.map(({ bytes }) => decodePartRecord(bytes))
  const existing = new Set(
    decoded.flatMap((one) => (one.kind === 'access-control-entry' && hasEntry(image.acls, one) ? [one.id] : [])),
  )
  const parts = decoded.filter((record) => {
    if (record.kind === 'access-control-entry' || record.kind === 'acl-address-range') return !existing.has(record.id)
    return record.kind === 'user-scram-credential' ? !image.scram.has(record.name) : record.kind === 'client-quota'
  })
  const configs = settings.filter(isPortable).flatMap((setting) => {
    const resourceType = setting.resourceType as ConfigResourceType
    const isSet = image.configs.get(resourceKey(resourceType, setting.resourceName))?.has(setting.name) === true
    return isSet && !SET_BY_KAVKA.includes(setting.name) ? [] : [{ ...setting, kind: 'config', resourceType } as const]
  })
  return [...parts, ...configs.map(currentForm)]
}

function isPortable({ resourceType, resourceName, name }: StartRestoreRequestSetting): boolean {
  if (isCopyOwner({ resourceType, resourceName })) return true
  if (resourceType === ConfigResourceType.BROKER) return resourceName === '' && !OF_DEPLOYMENT.test(name)
  return resourceType === ConfigResourceType.GROUP || resourceType === ConfigResourceType.CLIENT_METRICS
}
