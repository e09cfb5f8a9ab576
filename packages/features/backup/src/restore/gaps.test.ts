import { gapsAfter, schemaIdGap } from './gaps.ts'

test('a later restore of the same point skips more of everything', () => {
  expect(gapsAfter(-5_000)).toEqual({ offsets: 1_000_000_000, leaderEpochs: 1_000_000, schemaIds: 10_000 })
  expect(gapsAfter(60_000)).toEqual({ offsets: 1_000_600_000, leaderEpochs: 1_000_060, schemaIds: 10_060 })
})

test('new schemas get IDs above those that the source may have assigned', () => {
  const reserved = { resourceType: 4, resourceName: '', name: 'kavka.schema.registry.reserved.ids', value: 'id:0:2000' }
  expect(schemaIdGap([reserved], 0, 10_000)).toEqual({
    others: [],
    reservation: { ...reserved, value: 'restored+10000:12000:12000' },
  })
  expect(schemaIdGap([reserved], 3_000, 10_000).reservation.value).toBe('restored+10000:13000:13000')
  expect(schemaIdGap([], 0, 10_000).reservation.value).toBe('restored+10000:10000:10000')
})
