import { KafkaClient } from '@kavka/client'
import { allVersions, metadataOf, MockBroker } from '@kavka/client/testing'
import { apis } from '@kavka/protocol'
import { listTrash, trashDisabledReason } from './trash.ts'

test('recognizes a cluster without a trash', async () => {
  const broker: MockBroker = await MockBroker.start({
    ApiVersions: () => ({ apiKeys: allVersions().apiKeys!.filter(({ apiKey }) => !apis.get(apiKey)!.isExtension) }),
    Metadata: () => metadataOf([{ nodeId: 1, port: broker.port }]),
  })
  const client = new KafkaClient({ 'bootstrap.servers': broker.address })
  try {
    await expect(listTrash(client)).rejects.toThrow('requires Kavka 0.3.0 or later')
  } finally {
    client.close()
    await broker.stop()
  }
})

test('names the setting that enables the trash', () => {
  expect(trashDisabledReason({ retentionMs: 0, topics: [] })).toContain('kavka.topic.trash.retention.ms')
  expect(trashDisabledReason({ retentionMs: 1, topics: [] })).toBeNull()
})
