/** Log events for topics that enter or leave the trash. */
import type { LogEvent } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import type { MetadataRecord } from '../records.ts'

export function* trashEvents(records: readonly MetadataRecord[], before: MetadataImage): Iterable<LogEvent> {
  for (const record of records) {
    if (record.kind === 'trashed-topic') {
      const until = new Date(Math.min(record.expiresAtMs, 8.64e15)).toISOString()
      yield eventOf('info', 'topic-trashed', record, `is in the trash until ${until}`)
    }
    if (record.kind !== 'restored-topic' && record.kind !== 'trash-state') continue
    const entry = before.trash.get(
      record.kind === 'trash-state' ? record.topicId : (record.formerIds.at(-1) ?? ZERO_UUID),
    )
    if (entry === undefined) continue
    if (record.kind === 'restored-topic') {
      const loss = entry.allowDataLoss ? ' with --allow-data-loss; records may be missing' : ''
      yield eventOf(
        loss === '' ? 'info' : 'warn',
        'topic-restored',
        entry.topic,
        `was restored as ${entry.restoreName} (new topic ID ${record.topicId})${loss}`,
      )
    } else if (record.state === 'purged' && record.problem !== null)
      yield eventOf('warn', 'topic-purged', entry.topic, `is being erased before its expiry because ${record.problem}`)
    else if (record.state === 'purged')
      yield eventOf('info', 'topic-purged', entry.topic, 'is being erased from the trash')
    else if (record.problem !== null)
      yield eventOf('warn', 'topic-restore-failed', entry.topic, `was not restored: ${record.problem}`)
  }
}

function eventOf(
  level: LogEvent['level'],
  event: string,
  { name: topic, topicId }: { readonly name: string; readonly topicId: string },
  what: string,
): LogEvent {
  return { level, event, message: `Deleted topic ${topic} ${what}`, fields: { topic, topicId } }
}
