import { metadataOf, MockBroker } from '@kavka/client/testing'
import { Kafka } from '../kafka.ts'

test('createTopics without a response rejects with the timeout error', async () => {
  const mock = await MockBroker.start({ Metadata: () => metadataOf([]), CreateTopics: () => 'silence' })
  await using admin = new Kafka({
    brokers: [mock.address],
    logLevel: 0,
    requestTimeout: 50,
    retry: { retries: 0 },
  }).admin()
  const created = admin.createTopics({ topics: [{ topic: 't' }] }).finally(() => mock.stop())
  await expect(created).rejects.toMatchObject({ name: 'KafkaJSRequestTimeoutError', retriable: true })
})
