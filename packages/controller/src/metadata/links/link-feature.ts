import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { ControllerFeature } from '../controller-feature.ts'
import { apiError } from '../decision.ts'
import { readOnlyReason } from '../links-part.ts'
import { markAutoCreated } from './auto-created-topics.ts'
import { checkLinkedSettings, loweredTombstoneRetentions } from './linked-settings.ts'
import { checkNameIsNotReserved } from './reserved-topic-names.ts'
import { decideUpdateLink, linkUpkeep } from './update-link.ts'

export const linkFeature: ControllerFeature = {
  nodeApis: { [ApiKey.UpdateLink]: decideUpdateLink },
  checkTopicName: ({ image }, name) => checkNameIsNotReserved(image.links, name),
  checkTopicChange({ image }, topic) {
    const reason = readOnlyReason(image.links, topic.id)
    return reason === null ? null : apiError(ErrorCode.POLICY_VIOLATION, reason)
  },
  checkTopicConfigChange: checkLinkedSettings,
  recordsAfterAutoCreation: markAutoCreated,
  recordsBeforeConfigs: loweredTombstoneRetentions,
  upkeep: {
    cause: { reason: 'links', description: 'a topic of a cluster link was erased' },
    isDue: (image) => linkUpkeep(image).length > 0,
    records: ({ image }) => linkUpkeep(image),
  },
}
