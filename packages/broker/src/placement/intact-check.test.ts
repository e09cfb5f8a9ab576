import { FORMAT_FEATURE } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import type { BrokerChannel } from '@kavka/coordinator'
import { checkIntact } from './intact-check.ts'
import type { QueuedMove } from './operation-plan.ts'

const PREVIOUS = new Map([[FORMAT_FEATURE.name, FORMAT_FEATURE]])
const CURRENT = new Map([...PREVIOUS, ['kavka.reassignment.check', FORMAT_FEATURE]])
const MOVE = { topic: 'orders', topicId: 'id', partition: 0, from: [1, 2], to: [1] } as unknown as QueuedMove
const CORRUPT = { request: () => Promise.resolve({ verdicts: ['corrupt'] }) } as unknown as BrokerChannel

test.each([
  ['holds a removal if the controller runs release 0.5.0', PREVIOUS, CURRENT, []],
  ['holds a removal if the broker that stays runs release 0.5.0', CURRENT, PREVIOUS, []],
  ['leaves the check to the controller after the upgrade', CURRENT, CURRENT, [MOVE]],
])('the runner %s', async (_, controller, broker, safe) => {
  const image = {
    controllers: new Map([[9, { features: controller }]]),
    brokers: new Map([[1, { features: broker }]]),
    topics: { byId: new Map([['id', { partitions: [{ isr: [1, 2] }] }]]) },
  } as unknown as IndexedImage
  expect((await checkIntact(CORRUPT, image, [MOVE], { operationId: 1, bytesPerSecond: 1 })).safe).toEqual(safe)
})
