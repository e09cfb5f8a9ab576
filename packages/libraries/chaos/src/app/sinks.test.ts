import { isProcessed, maskedLosses } from './sinks.ts'

test('half of a dual write is not processed, but a dead-letter record is', () => {
  const sightings = [{ both: 1, half: 1 }, { both: 1 }, { dead: 1 }].map(
    (one) => new Map(Object.keys(one).map((id) => [id, 1])),
  )
  const ids = ['both', 'half', 'dead', 'none']
  expect(ids.filter((id) => isProcessed(id, sightings, [true, true, false]))).toEqual(['both', 'dead'])
  expect(ids.filter((id) => isProcessed(id, sightings, []))).toEqual(['both', 'half', 'dead'])
})

test('a redelivery does not hide the loss of an acknowledged write', () => {
  const writes = ['kept', 'masked', 'masked', 'twice', 'twice', 'missing'].map((content) => ({ topic: 'out', content }))
  const stored = new Map(Object.entries({ kept: 1, masked: 1, twice: 2 }))
  expect(maskedLosses(['kept', 'masked', 'twice', 'missing'], writes, ['out'], [stored])).toEqual(['masked'])
})
