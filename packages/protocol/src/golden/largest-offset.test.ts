import { offsetFetchResponseCodec, Reader } from '../index.ts'

test("Kafka's largest committed offset is clamped, so that the group stays readable", () => {
  const body = Buffer.from(
    ['00000001', '000174', '00000001', '00000000', '7fffffffffffffff', '0000', '0000'].join(''),
    'hex',
  )
  const { topics } = offsetFetchResponseCodec.decode(new Reader(body), 1)
  expect(topics).toMatchObject([{ name: 't', partitions: [{ committedOffset: Number.MAX_SAFE_INTEGER }] }])
})
