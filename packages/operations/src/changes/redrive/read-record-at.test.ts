import type { Consumer } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { readRecordAt } from './read-record-at.ts'

/** A consumer that has topic metadata, but no records and no cluster links. */
function consumerOf(
  topics: ReadonlyMap<string, { readonly topicId: string }>,
  errorCode: number = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
): Consumer {
  return {
    client: {
      refresh: async () => {},
      toAnyBroker: async () => ({ result: Buffer.from('[]') }),
      cluster: { topic: (name: string) => topics.get(name) ?? null, errorOf: () => errorCode },
    },
  } as unknown as Consumer
}

test('returns null if the source topic was deleted or recreated', async () => {
  const origin = { topic: 'jobs', topicId: 'old', partition: 0, offset: 3 }
  expect(await readRecordAt(consumerOf(new Map([['jobs', { topicId: 'new' }]])), origin)).toBeNull()
  expect(await readRecordAt(consumerOf(new Map()), origin)).toBeNull()
})

test('fails if the user may not describe the source topic', async () => {
  const origin = { topic: 'jobs', topicId: null, partition: 0, offset: 3 }
  const consumer = consumerOf(new Map(), ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  await expect(readRecordAt(consumer, origin)).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED')
})
