import type { Command } from 'commander'
import { listTrash, timeText, trashDisabledReason } from '@kavka/operations'
import type { TrashedTopicSummary } from '@kavka/protocol'
import { table } from '../../output/table.ts'
import { watchableCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { formatSize } from '../../units.ts'

export function addTrashCommand(topic: Command): void {
  watchableCommand(
    topic,
    'trash',
    'list deleted topics that can be restored, with the size of all their replicas',
  ).action((options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const listing = await listTrash(client)
      const rows = listing.topics.map((one) => ({
        topic: one.name,
        id: one.topicId,
        partitions: one.partitionCount,
        sizeBytes: one.sizeBytes,
        ...(one.remoteBytes > 0 && { remoteBytes: one.remoteBytes }),
        deletedAtMs: one.deletedAtMs,
        expiresAtMs: one.expiresAtMs,
        status: statusOf(one),
      }))
      if (rows.length === 0) return { json: rows, text: `${trashDisabledReason(listing) ?? 'The trash is empty'}.\n` }
      const hasRemote = rows.some(({ remoteBytes }) => remoteBytes !== undefined)
      const sizes = hasRemote ? ['LOCAL', 'REMOTE'] : ['SIZE']
      const cells = rows.map((row) => [
        row.topic,
        row.id,
        row.partitions,
        formatSize(row.sizeBytes),
        ...(hasRemote ? [formatSize(row.remoteBytes ?? null)] : []),
        timeText(row.deletedAtMs),
        timeText(row.expiresAtMs),
        row.status,
      ])
      return { json: rows, text: table(['TOPIC', 'ID', 'PARTITIONS', ...sizes, 'DELETED', 'EXPIRES', 'STATUS'], cells) }
    }),
  )
}

function statusOf({ restore, incompletePartitionCount }: TrashedTopicSummary): string {
  if (restore !== null) return 'restoring'
  return incompletePartitionCount === 0 ? 'restorable' : 'incomplete'
}
