/**
 * Brokers use their own permissions to write a share group's dead-letter records. A user who configures a dead-letter
 * queue (DLQ) topic for a group must therefore be allowed to perform the same operations directly.
 */
import { ConfigResourceType } from '@kavka/protocol'
import type { Permissions } from '../access/permissions.ts'
import { CLUSTER_RESOURCE } from '../acls/operations.ts'
import { resourceKey } from '../image.ts'
import type { MetadataImage } from '../image.ts'

export interface GroupConfigChange {
  readonly name: string
  readonly value: string | null
  /** Absent in AlterConfigs, which only sets. */
  readonly configOperation?: number
}

const DELETE = 1
export const TOPIC_NAME = 'errors.deadletterqueue.topic.name'
export const COPY_ENABLE = 'errors.deadletterqueue.copy.record.enable'

/** Returns the reason for the denial, or null if the changes are allowed. */
export function deadLetterDenial(
  groupId: string,
  changes: readonly GroupConfigChange[],
  permissions: Permissions,
  image: MetadataImage,
): string | null {
  const current = image.configs.get(resourceKey(ConfigResourceType.GROUP, groupId))
  const valuesOf = (key: string): string[] =>
    changes.flatMap(({ name, value, configOperation }) => {
      const isChange = name === key && configOperation !== DELETE && value !== null && value !== current?.get(key)
      return isChange ? [value.trim()] : []
    })
  const topics = valuesOf(TOPIC_NAME)
  const enablesCopies = valuesOf(COPY_ENABLE).some((value) => value.toLowerCase() === 'true')
  if (topics.length === 0 && enablesCopies) topics.push(current?.get(TOPIC_NAME)?.trim() ?? '')
  for (const name of topics.filter((topic) => topic !== '')) {
    const topic = { type: 'Topic', name } as const
    const denied = `Authorization failed: using ${name} as the DLQ topic of group ${groupId} requires`
    if (!permissions.may('Write', topic)) return `${denied} the Write permission on that topic.`
    // Brokers may create the topic (see errors.deadletterqueue.auto.create.topics.enable).
    if (image.topics.byName.has(name) || permissions.may('Create', topic)) continue
    if (!permissions.may('Create', CLUSTER_RESOURCE))
      return `${denied} the Create permission, because it does not exist.`
  }
  return null
}
