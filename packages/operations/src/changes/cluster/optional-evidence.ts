/** Evidence that a change can do without. The controller enforces its limits, so only a preview is lost. */
import type { KafkaClient, PartitionView } from '@kavka/client'

export type NamedPartition = PartitionView & { readonly topic: string }

/** The partitions of the topics that the principal may describe. */
export async function visiblePartitions(client: KafkaClient): Promise<readonly NamedPartition[]> {
  const { topics } = await client.refresh('all')
  return topics.flatMap(({ name }) => {
    const view = client.cluster.topic(name ?? '')
    return view?.partitions.map((one) => ({ ...one, topic: view.name })) ?? []
  })
}
