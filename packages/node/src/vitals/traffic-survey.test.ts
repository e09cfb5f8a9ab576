import { VirtualScheduler } from '@kavka/testkit'
import { TrafficSurvey } from './traffic-survey.ts'
import type { TrafficSurveyDependencies } from './traffic-survey.ts'

test('the meters count from the first read until 10 s after the last one', async () => {
  const scheduler = new VirtualScheduler()
  const replica = { topicPartition: { topic: 'orders', partition: 0 }, log: { sizeBytes: 1_000 } }
  const deps: TrafficSurveyDependencies = {
    scheduler,
    requestMeters: { byPeer: null },
    topicMeters: { byPartition: null },
    replicas: () => [replica],
  }
  const survey = new TrafficSurvey(deps)
  expect(survey.read(2_000)).toBe(2_000)
  await scheduler.advance(500)
  expect(survey.read(2_000)).toBe(1_500)
  deps.topicMeters.byPartition!.set('orders-0', { recordsIn: 4, bytesIn: 200, bytesOut: 600 })
  // Retention must not hide the writes.
  replica.log.sizeBytes = 200
  await scheduler.advance(1_500)
  const traffic = survey.read(2_000)
  await scheduler.advance(1)
  expect(await traffic).toMatchObject({
    partitions: [{ topic: 'orders', recordsInPerSecond: 2, bytesInPerSecond: 100, bytesOutPerSecond: 300 }],
  })
  expect(survey.read(2_000)).toBe(traffic)

  await scheduler.advance(10_000)
  survey.stopIfIdle()
  expect([deps.requestMeters.byPeer, deps.topicMeters.byPartition]).toEqual([null, null])
  expect(survey.read(2_000)).toBe(2_000)
})
