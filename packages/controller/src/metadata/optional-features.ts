import { backupFeature } from './backup/backup-feature.ts'
import type { ControllerFeature } from './controller-feature.ts'
import { checkSchemaValidation } from './features/schema-validation.ts'
import { linkFeature } from './links/link-feature.ts'
import { tieringFeature } from './tiers/tiering-feature.ts'
import { trashFeature } from './trash/trash-feature.ts'

/** Checks, records and duties follow this order. The list is fixed, because all controllers must decide alike. */
export const optionalFeatures: readonly ControllerFeature[] = [
  { checkTopicConfigs: checkSchemaValidation },
  trashFeature,
  tieringFeature,
  backupFeature,
  linkFeature,
]
