/** Erases deleted topics from the trash. */
import type { TrashedTopicSummary } from '@kavka/protocol'
import { listTrash, purgeTopic } from '../../admin/trash.ts'
import type { Change } from '../change.ts'
import { topicsText } from './existing-topics.ts'
import { batchesOf, sendBatches } from './topic-batches.ts'
import type { BatchOptions, NamedOutcome } from './topic-batches.ts'
import { trashedTopics, trashedTopicText, trashTarget } from './trashed-topics.ts'
import type { TrashSelector } from './trashed-topics.ts'

export interface TopicPurge extends BatchOptions {
  /** A name without an ID selects all deleted topics of that name. */
  readonly topics: readonly TrashSelector[]
}

export const purgeTopicsChange: Change<
  TopicPurge,
  readonly TrashedTopicSummary[],
  readonly Pick<TrashedTopicSummary, 'name' | 'topicId'>[],
  readonly NamedOutcome[]
> = {
  async read(client, { topics }) {
    const listing = await listTrash(client)
    return [...new Set(topics.flatMap((selector) => trashedTopics(listing, selector)))]
  },

  plan: (_input, topics) => ({
    summary: `Purge ${topicsText(topics.map(({ name }) => name))} from the trash`,
    targets: topics.map(trashTarget),
    effects: [
      ...topics.map((one) => ({ kind: 'erases', text: `Erases ${trashedTopicText(one)} for good.` }) as const),
      {
        kind: 'affects',
        text: 'Live topics are not affected. Restore points of a backup keep the records until they expire.',
      },
    ],
    unknown: [],
    refusals: [],
    steps: topics.map(({ name, topicId }) => ({ name, topicId })),
  }),

  apply: (client, steps, input) =>
    sendBatches(batchesOf(steps), input, 'Failed to purge topic', (batch) =>
      Promise.all(batch.map(async ({ name, topicId }) => ({ name, ...(await purgeTopic(client, topicId)) }))),
    ),
}
