import type { SchemaType } from '../schema.ts'
import { parseSubjectNameStrategy, SUBJECT_NAME_STRATEGIES, subjectName } from './subject-names.ts'
import { payloadOf, readFramed, type WireHeader, writeFramed, writeGuidHeader } from './wire-format.ts'

const hex = (text: string): Buffer => Buffer.from(text, 'hex')

function read(bytes: Uint8Array, type: SchemaType, headers: WireHeader[] = []): unknown {
  const framed = readFramed(bytes, 'value', headers)
  if (!framed.ok) return framed.error
  const payload = payloadOf(framed.value, type)
  return payload.ok ? { ...framed.value.schema, ...payload.value } : payload.error
}

test.each([
  ['AVRO', [0], '0000000107ff'],
  ['PROTOBUF', [0], '000000010700ff'],
  ['PROTOBUF', [1, 1], '0000000107040202ff'],
  ['PROTOBUF', [64], '0000000107028001ff'],
] as const)('a %s prefix with message indexes %j is written and read', (type, messageIndexes, bytes) => {
  expect(writeFramed(263, type, hex('ff'), messageIndexes)).toEqual(hex(bytes))
  expect(read(hex(bytes), type)).toEqual({ id: 263, messageIndexes, payload: hex('ff') })
})

test('the header takes precedence and leaves the payload whole', () => {
  const guid = '00112233-4455-6677-8899-aabbccddeeff'
  const headers = [writeGuidHeader('value', guid, 'PROTOBUF', [2]), writeGuidHeader('key', guid, 'AVRO')]
  const payload = hex('0000000001')
  expect(read(payload, 'PROTOBUF', headers)).toEqual({ guid, messageIndexes: [2], payload })
})

test.each([
  ['', 'is empty'],
  ['7b7d', 'Unknown magic byte 0x7b'],
  ['000000', 'has 3 bytes'],
  ['0000000001', 'message indexes'],
  ['00000000010402', 'message indexes'],
  ['0000000001feffff7f', 'message indexes'],
])('the value %j is rejected', (bytes, reason) => {
  expect(read(hex(bytes), 'PROTOBUF')).toContain(reason)
})

test('subject name strategies', () => {
  const subjects = (name: string | null) => SUBJECT_NAME_STRATEGIES.map((each) => subjectName(each, 't', 'key', name))
  expect(subjects('a.B')).toEqual(['t-key', 'a.B', 't-a.B'])
  expect(subjects(null)).toEqual(['t-key', null, null])
  expect(parseSubjectNameStrategy('io.confluent.kafka.serializers.subject.RecordNameStrategy')).toBe(
    'RecordNameStrategy',
  )
  expect(parseSubjectNameStrategy('TOPIC_RECORD_NAME')).toBe('TopicRecordNameStrategy')
  expect(parseSubjectNameStrategy('other')).toBeNull()
})
