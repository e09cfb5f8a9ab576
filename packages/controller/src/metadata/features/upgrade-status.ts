/** Derives the progress of an upgrade from the registrations, which also cover stopped nodes. */
import type { UpgradeEvidence } from '@kavka/protocol'
import type { BrokerRegistration, MetadataImage } from '../image.ts'
import { FORMAT_FEATURE, formatLevel } from './format-level.ts'

export function upgradeStatus(image: MetadataImage): UpgradeEvidence {
  const { brokers, controllers } = image
  const ids = [...new Set([...brokers.keys(), ...controllers.keys()])].toSorted((a, b) => a - b)
  const nodes = ids.map((id) => {
    const registrations = [brokers.get(id), controllers.get(id)].filter((one) => one !== undefined)
    const roles = [...(brokers.has(id) ? ['broker'] : []), ...(controllers.has(id) ? ['controller'] : [])]
    return { id, roles, formatLevelMax: Math.min(...registrations.map(newestLevel)) }
  })
  return { formatLevel: formatLevel(image), nodes }
}

/** Releases before 0.5.0 register no format level. */
function newestLevel({ features }: Pick<BrokerRegistration, 'features'>): number {
  return features.get(FORMAT_FEATURE.name)?.max ?? 4
}
