/** Refuses the resets that erase records, for a caller that infers its resets from absent settings. */
import { ConfigResourceType } from '@kavka/protocol'
import type { Refusal } from '../plan.ts'
import type { ConfigImpact, DescribedResource } from './config-evidence.ts'
import { SOURCE, valueAfter } from './setting-changes.ts'
import { riskOf } from './setting-risks.ts'

export function erasingResetRefusals(resource: DescribedResource, impact: ConfigImpact): readonly Refusal[] {
  if (resource.type !== ConfigResourceType.TOPIC) return []
  return Object.keys(resource.configs)
    .filter((key) => resource.configs[key] === null && mayErase(resource, key, impact))
    .map((key) => {
      const value = resource.settings?.find(({ name }) => name === key)?.value ?? null
      const setting = value === null ? key : `${key}=${value}`
      const text = `Topic ${resource.name} has the setting ${setting}, which is not declared. Resetting it can erase records. Declare the value that you want.`
      return { code: 'POLICY_VIOLATION', text, allowedBy: 'allowErase' }
    })
}

/** True if the value before or after the reset is unknown. */
function mayErase(resource: DescribedResource, key: string, impact: ConfigImpact): boolean {
  if (resource.settings === null) return true
  const setting = resource.settings.find(({ name }) => name === key)
  const [before, after] = [setting?.value ?? null, valueAfter(setting, SOURCE.topic, null)]
  const loss = impact.losses.find(({ topic }) => topic === resource.name)
  if (key === 'retention.ms') return (loss?.retentionMs ?? null) !== null || impact.unknown.length > 0
  if (key === 'retention.bytes') return (loss?.retentionBytes ?? null) !== null
  if (key === 'cleanup.policy') return loss !== undefined && (loss.startsCompaction || !before?.includes('delete'))
  return riskOf(resource, key, [before, after], impact)?.kind === 'erases'
}
