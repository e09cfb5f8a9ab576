import { ApiKey, apis, encodeRequestFrame } from '@kavka/protocol'
import { isDroppable } from './droppable-requests.ts'

function frameOf(apiKey: number, apiVersion: number, request: object = {}): Buffer {
  const codec = apis.get(apiKey)!.requestCodec
  return Buffer.concat(encodeRequestFrame({ codec, apiVersion, correlationId: 1, clientId: 'app', request })).subarray(
    4,
  )
}

test.each([3, 9, 13])('Produce v%i with acks=0 is never dropped', (version) => {
  expect([0, 1, -1].map((acks) => isDroppable(frameOf(ApiKey.Produce, version, { acks })))).toEqual([false, true, true])
})

test('only reads are dropped among the other APIs', () => {
  const others = [...apis.values()].filter(({ key }) => key !== ApiKey.Produce)
  const names = others.filter(({ key, versions }) => isDroppable(frameOf(key, versions[1]))).map(({ name }) => name)
  expect(names.filter((name) => !/Describe|List/.test(name)).toSorted()).toEqual([
    'ApiVersions',
    'Fetch',
    'FindCoordinator',
    'Metadata',
    'OffsetFetch',
    'OffsetForLeaderEpoch',
  ])
})

test('a truncated request is left to the dispatcher', () => {
  const frame = frameOf(ApiKey.Produce, 9, { acks: 1 })
  for (let length = 0; length < frame.length; length++) expect(isDroppable(frame.subarray(0, length))).toBe(false)
})
