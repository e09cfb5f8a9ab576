/** Deleted topics. The controller checks the caller's ACLs. */
import { HttpError, route } from '@kavka/http'
import type { Route } from '@kavka/http'
import {
  listTrash,
  notInTrashError,
  purgeTopicsChange,
  restoreTopicChange,
  trashDisabledReason,
} from '@kavka/operations'
import type { ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/trash.ts'
import { changeRoutes } from './change-routes.ts'
import { checked } from './checked.ts'

const RESTORE_WAIT_MS = 10_000

export function trashRoutes(node: ConsoleNode): readonly Route[] {
  return [
    route({
      ...contract.listTrash,
      handle: async (context) => {
        const listing = await listTrash(context.kafka)
        const access = node.accessOf(context)
        const topics = listing.topics.map(({ partitionCount, incompletePartitionCount, ...topic }) => ({
          ...topic,
          partitions: partitionCount,
          incompletePartitions: incompletePartitionCount,
          mayDelete: access.may('Delete', { type: 'Topic', name: topic.name }) || access.may('Delete'),
        }))
        return { retentionMs: listing.retentionMs, disabledReason: trashDisabledReason(listing), topics }
      },
    }),
    ...changeRoutes({
      ...contract.restoreTopic,
      change: restoreTopicChange,
      inputOf: ({ params: { id }, body }) => ({ topic: { id }, ...body, waitMs: RESTORE_WAIT_MS }),
      responseOf: (outcome) => {
        if (outcome.status === 'superseded') throw notInTrashError(outcome.topicId)
        if (outcome.status === 'failed')
          throw new HttpError(409, 'RESTORE_FAILED', `Topic ${outcome.formerName} was not restored: ${outcome.problem}`)
        const warning = outcome.loss && `Records may be missing. ${outcome.loss.split('. ')[0]}.`
        return { name: outcome.name, status: outcome.status, warning }
      },
    }),
    ...changeRoutes({
      ...contract.purgeTopic,
      change: purgeTopicsChange,
      inputOf: ({ params: { id } }) => ({ topics: [{ id }] }),
      responseOf: checked,
    }),
  ]
}
