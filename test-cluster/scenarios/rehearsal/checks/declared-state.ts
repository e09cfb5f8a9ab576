/** After the upgrade, the operator keeps the topics, the queue and the users in a file for `kavka apply`. */
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeTopicSetting, KafkaClient } from '@kavka/client'
import type { Site } from '../site.ts'

/** Only the file declares this topic, and it names no replication settings. */
const NEW_TOPIC = 'shop-returns'

/** The file lies beside the password file that it names. */
const fileOf = (site: Site): string => join(site.directory, 'shop.yaml')

export async function applyFile(site: Site): Promise<string> {
  copyFileSync(new URL('../applications/shop.yaml', import.meta.url), fileOf(site))
  return site.kavka(`apply ${fileOf(site)}`)
}

/** Returns the differences from the file and from the default replication. */
export async function compareWithFile(site: Site): Promise<string[]> {
  const drift = await site.kavka(`apply ${fileOf(site)} --check`).then(
    () => [],
    (error: Error) => [error.message],
  )
  const client = new KafkaClient(site.applicationProperties)
  try {
    const { topics } = await client.toAnyBroker('Metadata', { topics: [{ name: NEW_TOPIC }] })
    const replicas = [...new Set(topics[0]!.partitions.map(({ replicaNodes }) => replicaNodes.length))].join()
    const minIsr = (await describeTopicSetting(client, [NEW_TOPIC], 'min.insync.replicas')).get(NEW_TOPIC)
    if (replicas === '3' && minIsr === '2') return drift
    return [...drift, `${NEW_TOPIC} has replication factor ${replicas} and min.insync.replicas=${minIsr}, not 3 and 2`]
  } finally {
    client.close()
  }
}
