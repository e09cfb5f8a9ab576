import type { Command } from 'commander'
import type { TopicView } from '@kavka/client'
import { emptyListMessage } from '../../output/empty-list.ts'
import { table } from '../../output/table.ts'
import { watchableCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { formatSize } from '../../units.ts'
import { localSizes, remoteSizes } from './tier-sizes.ts'

export function addListTopicsCommand(topic: Command): void {
  watchableCommand(topic, 'list', 'list topics')
    .option('--internal', 'include internal topics')
    .action((options: ClientOptions & { readonly internal?: true }) =>
      runAndPrint(options, async (client) => {
        const { topics } = await client.refresh('all')
        const views = topics.map(({ name }) => client.cluster.topic(name ?? '')).filter((view) => view !== null)
        const remote = await remoteSizes(client, null)
        const local = await localSizes(client, remote.size === 0 ? [] : views)
        const sizesOf = (topic: string) => ({
          sizeBytes: local.get(topic) ?? null,
          remoteBytes: remote.get(topic)?.reduce((sum, bytes) => sum + bytes, 0) ?? null,
        })
        const rows = views
          .filter(({ isInternal }) => !isInternal || options.internal === true)
          .map((view) => ({ ...rowOf(view), ...(remote.size > 0 && sizesOf(view.name)) }))
          .toSorted((a, b) => (a.topic < b.topic ? -1 : 1))
        const text =
          rows.length === 0
            ? emptyListMessage(client, 'topics', 'kavka topic create NAME creates one')
            : table(
                ['TOPIC', 'PARTITIONS', 'REPLICAS', ...(remote.size === 0 ? [] : ['LOCAL', 'REMOTE'])],
                rows.map(({ topic: name, partitions, replicas, sizeBytes = null, remoteBytes = null }) => [
                  name,
                  partitions,
                  replicas,
                  ...(remote.size === 0 ? [] : [formatSize(sizeBytes), formatSize(remoteBytes)]),
                ]),
              )
        return { json: rows, text }
      }),
    )
}

function rowOf({ name, partitions }: TopicView): { topic: string; partitions: number; replicas: number } {
  return { topic: name, partitions: partitions.length, replicas: partitions[0]?.replicas.length ?? 0 }
}
