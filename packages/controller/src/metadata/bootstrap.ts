/** The first records of a new cluster, written by its first active controller. */
import { ConfigResourceType } from '@kavka/protocol'
import { clusterOverrides, MIN_INSYNC_REPLICAS } from './effective-configs.ts'
import type { DecisionContext } from './decision.ts'
import { resourceOf } from './image.ts'
import type { ConfigRecord, MetadataRecord } from './records.ts'
import { initialMinIsrRecords } from './replication-defaults/default-min-isr.ts'
import { bootstrapFeatures } from './features/supported-features.ts'

/**
 * Returns the initial features, the configs they need and the initial users. Returns nothing for an existing cluster.
 */
export function bootstrapRecords({ image, settings, rules }: DecisionContext): MetadataRecord[] {
  if (image.features.size > 0) return []
  const ofFeatures = rules.flatMap((rule) => rule.bootstrapRecords ?? [])
  const users = (settings.firstUsers ?? []).map((user) => ({ kind: 'user-scram-credential', ...user }) as const)
  const byDefault = initialMinIsrRecords({ image, settings })
  const minIsr = byDefault.length > 0 ? byDefault : clusterMinIsrRecords({ image, settings })
  return [...bootstrapFeatures(), ...minIsr, ...ofFeatures, ...users]
}

/**
 * With eligible leader replicas (ELR, KIP-966), controllers and partition leaders must use the same
 * `min.insync.replicas`. The value is therefore stored in the metadata log, and per-broker overrides are removed.
 */
export function clusterMinIsrRecords({ image, settings }: Pick<DecisionContext, 'image' | 'settings'>): ConfigRecord[] {
  const records: ConfigRecord[] = []
  const set = (resourceName: string, value: string | null): void => {
    records.push({
      kind: 'config',
      resourceType: ConfigResourceType.BROKER,
      resourceName,
      name: MIN_INSYNC_REPLICAS,
      value,
    })
  }
  if (!clusterOverrides(image).has(MIN_INSYNC_REPLICAS)) set('', String(settings.config.minInsyncReplicas))
  for (const [key, configs] of image.configs) {
    const { type, name } = resourceOf(key)
    if (type === ConfigResourceType.BROKER && name !== '' && configs.has(MIN_INSYNC_REPLICAS)) set(name, null)
  }
  return records
}
