/** The trash of deleted topics, as its users see the messages in `schema/extensions/`. */
import type { ListTrashResponseTopic, TrashOutcomeRecord, TrashReportRecord, UpdateTrashRequest } from './gen/index.ts'

/** A metadata record that a broker asks the controller to append. */
export type TrashNote =
  | ({ readonly kind: 'trash-report' } & TrashReportRecord)
  | ({ readonly kind: 'trash-outcome' } & TrashOutcomeRecord)

export type TrashedTopicSummary = Omit<ListTrashResponseTopic, 'unknownTags'>

/** A restore creates all partitions in one atomic batch, which must fit into one entry of the metadata log. */
export const TRASHED_TOPIC_PARTITIONS_MAX = 10_000

/** Every node keeps the trash in memory. Beyond these limits, the controller purges topics. */
export const TRASHED_TOPICS_MAX = 1_000
export const TRASHED_PARTITIONS_MAX = 50_000

export function updateTrashRequest(notes: readonly TrashNote[]): UpdateTrashRequest {
  return {
    reports: notes.filter((note) => note.kind === 'trash-report'),
    outcomes: notes.filter((note) => note.kind === 'trash-outcome'),
  }
}
