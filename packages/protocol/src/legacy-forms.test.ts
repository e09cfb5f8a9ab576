/** The expected texts are those that version 0.3.0 sends and reads. */
import {
  ApiKey,
  apis,
  ErrorCode,
  fromLegacyForm,
  legacyHostFeatures,
  placementRequest,
  Reader,
  splitLegacyHost,
  toLegacyForm,
  Writer,
  ZERO_UUID,
} from './index.ts'
import type { UnknownTag, Uuid } from './index.ts'
import { legacyClientRole } from './legacy-forms.ts'
import { ClientRole } from './client-role.ts'

interface Carrier {
  readonly unknownTags?: readonly UnknownTag[]
  readonly topics?: readonly Carrier[]
  readonly responses?: readonly Carrier[]
}

const ID = 'AAAAAAAAAAAAAAAAAAAAZA' as Uuid
const MOVE = { topicId: ID, partition: 1, from: [1], to: [2], bytes: 5 }
const STEP = { kind: 'step', operationId: 7, start: [MOVE], abort: [], diskMovesDone: 0, diskBytesDone: 0 } as const
const OUTCOME = { topicId: ID, producerId: 4, producerEpoch: 0, isCommitted: true, partitions: [0] }
const ORIGIN = { host: '10.0.0.1', listener: 'CLIENT', securityProtocol: 'SSL' }

function textOf(message: Carrier): string {
  const tags = [message, ...(message.topics ?? message.responses ?? [])].flatMap(({ unknownTags = [] }) => unknownTags)
  return `${tags[0]?.tag} ${Buffer.concat(tags.map(({ data }) => data)).toString()}`
}

function trashRequest(text: string): object {
  return { topics: [{ name: null, topicId: ZERO_UUID, unknownTags: [{ tag: 10_020, data: Buffer.from(text) }] }] }
}

test.each([
  [
    'DescribeReport',
    { kind: 'group', query: Buffer.from('"g"') },
    '10002 ["group","g"]',
    { report: Buffer.from('[]') },
    '10002 []',
  ],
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
  [
    'DelegateConnection',
    { userName: 'ann', ...ORIGIN },
    '10001 ["ann","","10.0.0.1","CLIENT","SSL"]',
    { errorCode: 0 },
    '10001 ',
  ],
  [
    'CallService',
    { service: 's', payload: Buffer.from('a\nb') },
    '10003 s\na\nb',
    { payload: Buffer.from('c') },
    '10003 \nc',
  ],
] as const)('%s converts to its legacy form and back', (name, request, requestText, response, responseText) => {
  const sent = toLegacyForm(ApiKey[name], request)!
  const received = fromLegacyForm(sent.api.key, sent.body, true)!
  const answer = received.convertResponse(response)
  expect([textOf(sent.body), received.api.name, textOf(answer)]).toEqual([requestText, name, responseText])
  expect(received.body).toMatchObject(request)
  expect(sent.convertResponse(answer)).toMatchObject(response)
})

test('a service call and a trash listing may exceed the limit of unknown tagged fields', () => {
  const payload = Buffer.alloc(300_000)
  expect(toLegacyForm(ApiKey.CallService, { service: 's', payload })).not.toBeNull()
  const sent = toLegacyForm(ApiKey.ListTrash, {})!
  const topics = Array.from({ length: 2_000 }, (_, index) => ({ name: `topic-${index}` }))
  const answer = fromLegacyForm(sent.api.key, sent.body, false)!.convertResponse({ topics })
  expect(sent.convertResponse(answer)).toMatchObject({ topics: { length: 2_000 } })
})

test('a receiver that ignores the form does not support the API', () => {
  for (const apiKey of [ApiKey.AlterPlacement, ApiKey.DelegateConnection])
    expect(toLegacyForm(apiKey, {})!.convertResponse({})).toMatchObject({ errorCode: ErrorCode.UNSUPPORTED_VERSION })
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

describe('release 0.4.0', () => {
  test('sends log reports in AssignReplicasToDirs', () => {
    const report = { brokerId: 1, brokerEpoch: 2, replicaLogs: [{ partitionIndex: 3, endOffset: 4 }] }
    const { api, body } = toLegacyForm(ApiKey.ReportReplicaLogs, report)!
    expect([api.name, body]).toMatchObject(['AssignReplicasToDirs', { ...report, directories: [] }])
    expect(fromLegacyForm(api.key, body, true)).toMatchObject({ api: { name: 'ReportReplicaLogs' }, body: report })
    expect(fromLegacyForm(api.key, { ...body, replicaLogs: [] }, true)).toBeNull()
  })

  test('reserves schema IDs in a cluster setting', () => {
    const legacy = toLegacyForm(ApiKey.ReserveSchemaIds, { owner: 'topic', floor: 1, ceiling: 2 })!
    const configs = [{ name: 'kavka.schema.registry.reserved.ids', configOperation: 0, value: 'topic:1:2' }]
    expect(legacy.body).toEqual({ resources: [{ resourceType: 4, resourceName: '', configs }], validateOnly: false })
    const error = { errorCode: 40, errorMessage: 'skipped' }
    expect(legacy.convertResponse({ responses: [error] })).toEqual(error)
  })

  test.each([
    ['kavka-link-a', 'kavka', '0.3.0', ClientRole.REMOTE_LINK],
    ['kavka-link', 'kavka', '0.3.0', ClientRole.LOCAL_LINK],
    ['kavka-console', 'kavka', '0.3.0', ClientRole.CONSOLE],
    ['shop', 'kavka', '0.3.0', ClientRole.APPLICATION],
    ['kavka-link-a', 'kavka', '0.5.0', ClientRole.APPLICATION],
    ['kavka-link-a', 'librdkafka', '0.3.0', ClientRole.APPLICATION],
  ])('the client ID %s of %s %s has role %d', (clientId, name, version, role) => {
    expect(legacyClientRole(clientId, { name, version })).toBe(role)
  })
})
