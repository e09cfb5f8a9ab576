import { ZERO_UUID } from '@kavka/protocol'
import type { TrashedTopicSummary } from '@kavka/protocol'
import { onlyTopic } from './trashed-topics.ts'

test('offers only the latest of many deleted topics with the same name', () => {
  const topic = { name: 'orders', topicId: ZERO_UUID, deletedAtMs: 0, sizeBytes: 1 } as TrashedTopicSummary
  expect(() => onlyTopic(Array.from({ length: 40 }, () => topic))).toThrow(
    /select one:(\n  --id .*){5}\n  and 35 older/,
  )
})
