/** Restores a deleted topic from the trash. */
import { BrokerError } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { TrashedTopicSummary } from '@kavka/protocol'
import { listTrash, restoreTopic } from '../../admin/trash.ts'
import type { RestoreOutcome, RestoreRequest } from '../../admin/trash.ts'
import { counted } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect } from '../plan.ts'
import { onlyTopic, trashedTopics, trashedTopicText, trashTarget } from './trashed-topics.ts'
import type { TrashSelector } from './trashed-topics.ts'

export interface TopicRestoration extends Pick<RestoreRequest, 'waitMs' | 'onOpenTransactions'> {
  readonly topic: TrashSelector
  /** Default: the former name. */
  readonly name?: string | undefined
  readonly allowDataLoss?: boolean | undefined
}

interface RestoreEvidence {
  readonly trashed: TrashedTopicSummary
  readonly isNameTaken: boolean
}

type Steps = Pick<RestoreRequest, 'topicId' | 'name' | 'allowDataLoss'> & {
  readonly formerName: string
  readonly partitionCount: number
}

export const restoreTopicChange: Change<TopicRestoration, RestoreEvidence, Steps, RestoreOutcome & Steps> = {
  async read(client, input, isShown) {
    const trashed = onlyTopic(trashedTopics(await listTrash(client), input.topic))
    // The controller checks the name too, and its metadata is never stale.
    const live = isShown ? (await client.refresh([input.name ?? trashed.name])).topics : []
    return { trashed, isNameTaken: live.some(({ errorCode }) => errorCode === ErrorCode.NONE) }
  },

  plan(input, { trashed, isNameTaken }) {
    const { topicId, name: formerName, partitionCount } = trashed
    const { name = formerName, allowDataLoss = false } = input
    const steps = { topicId, name, allowDataLoss, formerName, partitionCount }
    return {
      summary: `Restore topic ${formerName}`,
      targets: [trashTarget(trashed)],
      effects: isNameTaken ? [] : effectsOf(trashed, steps),
      unknown: [],
      refusals: isNameTaken ? [{ code: 'TOPIC_ALREADY_EXISTS', text: nameConflictText(input, steps) }] : [],
      steps,
    }
  },

  async apply(client, steps, input) {
    try {
      return { ...steps, ...(await restoreTopic(client, { ...input, ...steps })) }
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      const isTaken = error.code === ErrorCode.TOPIC_ALREADY_EXISTS
      const text = `Failed to restore topic ${steps.formerName}: ${error.message}`
      throw new BrokerError(error.code, isTaken ? nameConflictText(input, steps) : text)
    }
  },
}

/** Only the command selects a topic by its name, and only the command has these options. */
function nameConflictText({ topic }: TopicRestoration, { name, topicId }: Steps): string {
  const text = `Topic ${name} already exists. Restore the deleted topic under another name`
  if (topic.name === undefined) return `${text}.`
  return `${text} with --as NAME. If a running client has auto-created ${name}, you can instead stop the client, delete the new topic and restore with --id ${topicId}`
}

function effectsOf(trashed: TrashedTopicSummary, { name, allowDataLoss }: Steps): readonly Effect[] {
  const as = name === trashed.name ? '' : ` as ${name}`
  const text = `Restores ${trashedTopicText(trashed)}${as}, with its records, settings and group offsets.`
  const restored: Effect = { kind: 'creates', text }
  const { incompletePartitionCount: count } = trashed
  if (count === 0 && !(allowDataLoss && trashed.problem !== null)) return [restored]
  const cause =
    count === 0
      ? 'The last restore failed'
      : `No running broker has a complete replica of ${counted(count, 'partition')}`
  const remedy = 'If a broker is down, start it first.'
  return [
    restored,
    allowDataLoss
      ? { kind: 'erases', text: `${cause}. The missing records are lost for good. ${remedy}` }
      : { kind: 'affects', text: `${cause}, so the restore fails unless data loss is allowed. ${remedy}` },
  ]
}
