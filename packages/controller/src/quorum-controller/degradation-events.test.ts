import type { MetadataImage } from '../metadata/image.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { degradationEvents } from './degradation-events.ts'

test.each([
  [true, 'Broker 1 is fenced, which replaces its degraded state'],
  [false, 'Broker 1 is no longer marked as degraded'],
])('the end of a degradation reads as a recovery only for an unfenced broker (fenced: %s)', (fenced, message) => {
  const record = { kind: 'broker-degradation', brokerId: 1, cause: null } as MetadataRecord
  const image = { brokers: new Map([[1, { fenced }]]) } as unknown as MetadataImage
  expect([...degradationEvents([record], image)]).toMatchObject([{ message }])
})
