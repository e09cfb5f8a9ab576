/** The expected texts are those that release 0.7.0 sends and reads. */
import {
  ApiKey,
  apis,
  ErrorCode,
  fromLegacyForm,
  legacyHostFeatures,
  placementRequest,
  Reader,
  splitLegacyHost,
  Writer,
  ZERO_UUID,
} from './index.ts'
import type { UnknownTag, Uuid } from './index.ts'

interface Carrier {
  readonly unknownTags?: readonly UnknownTag[]
  readonly topics?: readonly Carrier[]
  readonly responses?: readonly Carrier[]
}

const ID = 'AAAAAAAAAAAAAAAAAAAAZA' as Uuid
const MOVE = { topicId: ID, partition: 1, from: [1], to: [2], bytes: 5 }
const STEP = { kind: 'step', operationId: 7, start: [MOVE], abort: [], diskMovesDone: 0, diskBytesDone: 0 } as const
const OUTCOME = { topicId: ID, producerId: 4, producerEpoch: 0, isCommitted: true, partitions: [0] }

function textOf(message: Carrier): string {
  const tags = [message, ...(message.topics ?? message.responses ?? [])].flatMap(({ unknownTags = [] }) => unknownTags)
  return `${tags[0]?.tag} ${Buffer.concat(tags.map(({ data }) => data)).toString()}`
}

function trashRequest(text: string): object {
  return { topics: [{ name: null, topicId: ZERO_UUID, unknownTags: [{ tag: 10_020, data: Buffer.from(text) }] }] }
}

test.each([
  [
    'AlterPlacement',
    placementRequest({ kind: 'cancel' }),
    '10010 {"kind":"cancel"}',
    { operationId: -1 },
    '10010 {"operationId":null}',
  ],
  [
    'AlterPlacement',
    placementRequest(STEP),
    `10010 ${JSON.stringify(STEP)}`,
    { operationId: 7 },
    '10010 {"operationId":7}',
  ],
  [
    'ListTrash',
    {},
    '10020 {"kind":"list"}',
    { retentionMs: 9, outdatedNodeId: -1 },
    '10020 {"retentionMs":9,"outdatedNodeId":null,"topics":[]}',
  ],
  [
    'RestoreTopic',
    { topicId: ID, name: 't', allowDataLoss: true },
    `10020 {"kind":"restore","topicId":"${ID}","name":"t","allowDataLoss":true}`,
    { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'No.' },
    '10020 null',
  ],
  ['PurgeTopic', { topicId: ID }, `10020 {"kind":"purge","topicId":"${ID}"}`, { errorCode: 0 }, '10020 null'],
  [
    'UpdateTrash',
    { outcomes: [OUTCOME] },
    `10020 ${JSON.stringify([{ kind: 'trash-outcome', ...OUTCOME }])}`,
    { errorCode: 0 },
    '10020 null',
  ],
] as const)('%s is received in its legacy form', (name, request, requestText, response, responseText) => {
  const text = requestText.slice('10010 '.length)
  const received =
    name === 'AlterPlacement'
      ? fromLegacyForm(
          ApiKey.AlterPartitionReassignments,
          { unknownTags: [{ tag: 10_010, data: Buffer.from(text) }] },
          true,
        )!
      : fromLegacyForm(ApiKey.DeleteTopics, trashRequest(text), true)!
  expect(received).toMatchObject({ apiKey: ApiKey[name], body: request })
  expect(textOf(received.convertResponse(response))).toBe(responseText)
})

test('log reports are received in AssignReplicasToDirs', () => {
  const body = { brokerId: 1, brokerEpoch: 2, replicaLogs: [{ partitionIndex: 3, endOffset: 4 }] }
  expect(fromLegacyForm(ApiKey.AssignReplicasToDirs, body, true)).toMatchObject({
    apiKey: ApiKey.ReportReplicaLogs,
    body,
  })
  expect(fromLegacyForm(ApiKey.AssignReplicasToDirs, { ...body, replicaLogs: [] }, true)).toBeNull()
})

test('a client cannot send trash reports or malformed requests in the legacy form', () => {
  for (const text of ['[]', '{', '{"kind":"purge","topicId":7}', `{"kind":"list","x":"${'x'.repeat(5_000)}"}`])
    expect(fromLegacyForm(ApiKey.DeleteTopics, trashRequest(text), false)).toBeNull()
  const unknownTags = [{ tag: 10_010, data: Buffer.from('{"kind":"recommission","brokers":"all"}') }]
  const { body } = fromLegacyForm(ApiKey.AlterPartitionReassignments, { unknownTags }, false)!
  expect(body).toMatchObject({ recommission: null })
})

test('the host ID is a feature name', () => {
  const features = [{ name: 'kraft.version', min: 0, max: 1 }]
  expect(legacyHostFeatures(2)).toEqual([{ name: 'kavka.host.2', min: 0, max: 1 }])
  expect(splitLegacyHost([...features, ...legacyHostFeatures(0)])).toEqual({ features, hostId: 0 })
})

test('the texts of DescribeLogDirs fill their tags without a length', () => {
  const { responseCodec } = apis.get(ApiKey.DescribeLogDirs)!
  const writer = new Writer()
  const partitions = [{ uncleanableReason: 'é', blockedDeadLetters: 'a\nb' }]
  const response = { results: [{ topics: [{ partitions }] }] }
  responseCodec.encode(writer, response as never, 2)
  expect(writer.toBuffer().toString('hex')).toContain('02904e02c3a9914e03610a62')
  expect(responseCodec.decode(new Reader(writer.toBuffer()), 2)).toMatchObject(response)
})
