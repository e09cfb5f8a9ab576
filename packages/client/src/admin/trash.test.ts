import { ErrorCode, TRASH_API_VERSION, ZERO_UUID } from '@kavka/protocol'
import type { DeleteTopicsRequest } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { listTrash, purgeTopic, trashDisabledReason } from './trash.ts'

test('recognizes an earlier version, which echoes the request with INVALID_REQUEST', async () => {
  const toController = async (_api: string, build: (version: number) => DeleteTopicsRequest) => ({
    responses: build(TRASH_API_VERSION).topics.map((one) => ({ ...one, errorCode: ErrorCode.INVALID_REQUEST })),
  })
  const client = { toController } as unknown as KafkaClient
  await expect(listTrash(client)).rejects.toThrow('requires Kavka 0.3.0 or later')
  expect(await purgeTopic(client, ZERO_UUID)).toMatchObject({ errorCode: ErrorCode.NONE })
})

test('names the node that keeps the trash disabled', () => {
  expect(trashDisabledReason({ retentionMs: 0, outdatedNodeId: 3, topics: [] })).toContain('node 3 runs a version')
  expect(trashDisabledReason({ retentionMs: 1, outdatedNodeId: null, topics: [] })).toBeNull()
})
