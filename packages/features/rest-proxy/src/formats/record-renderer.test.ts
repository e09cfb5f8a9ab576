import type { ConsumerRecord } from '@kavka/client'
import type { HttpClient } from '@kavka/http'
import { RecordRenderer, RESPONSE_BYTES_MAX } from './record-renderer.ts'

const renderer = new RecordRenderer('json', {} as HttpClient, { registry: null })

function recordsOf(...values: readonly (string | Buffer | null)[]): ConsumerRecord[] {
  const shared = { topic: 't', partition: 0, timestamp: 5, leaderEpoch: 0, key: Buffer.from('é'), headers: [] }
  return values.map((value, offset) => ({
    ...shared,
    timestampType: 'CreateTime',
    offset,
    value: value === null ? null : Buffer.from(value),
  }))
}

test('a page has the exact text of each value, without white space between its tokens', async () => {
  const records = recordsOf('{"2":9223372036854775807,"1":"é "}', ' [1.10,\n"a b"]', '7\n', null)
  const objects = ['{"2":9223372036854775807,"1":"é "}', '[1.10,"a b"]', '7', 'null'].map(
    (value, offset) => `{"topic":"t","key":"é","value":${value},"partition":0,"offset":${offset},"timestamp":5}`,
  )
  const { body, count } = await renderer.renderFirst(records, Infinity)
  expect([body.toString(), count]).toEqual([`[${objects.join()}]`, 4])
  expect(await renderer.render(records[0]!)).toEqual({ ok: true, value: objects[0] })
})

test.each(['', '{"a":1', '1,2', '\uFEFF1', Buffer.from([0x22, 0xff, 0x22])])('a page ends before %j', async (value) => {
  const records = recordsOf('1', value, '2')
  const { body, count } = await renderer.renderFirst(records, Infinity)
  expect([JSON.parse(body.toString()), count]).toMatchObject([[{ value: 1 }], 1])
  await expect(renderer.renderFirst(records.slice(1), Infinity)).rejects.toThrow('the value is not JSON')
})

test('a page stops growing at its limit in bytes', async () => {
  const value = `"${'é'.repeat(RESPONSE_BYTES_MAX / 4)}"`
  expect((await renderer.renderFirst(recordsOf(value, value, value), Infinity)).count).toBe(2)
})
