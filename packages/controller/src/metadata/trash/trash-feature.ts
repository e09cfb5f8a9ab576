import { ApiKey } from '@kavka/protocol'
import type { ControllerFeature } from '../controller-feature.ts'
import { trashEvents } from './trash-events.ts'
import { decideListTrash, decidePurgeTopic, decideRestoreTopic, decideUpdateTrash } from './trash-requests.ts'
import { trashUpkeep } from './trash-upkeep.ts'
import { newClusterTrashRecord, trashRecords } from './trashed-topics.ts'

export const trashFeature: ControllerFeature = {
  nodeApis: { [ApiKey.UpdateTrash]: decideUpdateTrash },
  clientApis: {
    [ApiKey.ListTrash]: decideListTrash,
    [ApiKey.RestoreTopic]: decideRestoreTopic,
    [ApiKey.PurgeTopic]: decidePurgeTopic,
  },
  bootstrapRecords: [newClusterTrashRecord],
  recordsBeforeDeletion: trashRecords,
  upkeep: {
    cause: { reason: 'trash', description: 'a topic in the trash was restored or has expired' },
    wakesOn: 'trash-report',
    isDue: (image) => image.trash.size + image.restoredTopics.byId.size > 0,
    records: trashUpkeep,
  },
  events: trashEvents,
}
