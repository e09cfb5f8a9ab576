import { ApiKey } from '@kavka/protocol'
import type { ControllerFeature } from '../controller-feature.ts'
import { checkBucketId } from './bucket-id.ts'
import { decideCommitTier, decideRemoveTier } from './commit-tier.ts'
import { checkTiering, tiersDisabledBy } from './tier-settings.ts'
import { isTierUpkeepDue, tierUpkeep } from './tier-upkeep.ts'

export const tieringFeature: ControllerFeature = {
  nodeApis: { [ApiKey.CommitTier]: decideCommitTier, [ApiKey.RemoveTier]: decideRemoveTier },
  checkTopicConfigs: checkTiering,
  checkBrokerConfigs: checkBucketId,
  recordsBeforeConfigs: tiersDisabledBy,
  upkeep: {
    cause: { reason: 'tiers', description: 'tiered storage was enabled, or a tiered topic was erased' },
    isDue: isTierUpkeepDue,
    records: tierUpkeep,
  },
}
