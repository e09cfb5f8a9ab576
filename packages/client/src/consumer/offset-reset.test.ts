import { EARLIEST, LATEST, resetTimestamp } from './offset-reset.ts'

test('accepts the auto.offset.reset values of Kafka', () => {
  expect(['earliest', 'LATEST', 'none', 'by_duration:PT1H'].map((word) => resetTimestamp(word, 10_000_000))).toEqual([
    EARLIEST,
    LATEST,
    null,
    6_400_000,
  ])
  for (const word of ['', 'smallest', 'by_duration:1h'])
    expect(() => resetTimestamp(word, 0)).toThrow('auto.offset.reset')
})
