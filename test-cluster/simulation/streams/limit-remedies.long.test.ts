/** A missing topic or a limit stops the application, and the advice of its error gives the batch result. */
import { JoinWindows } from '@kavka/streams'
import { HOUR, NUMBERS } from '../../streams/event-topics.ts'
import { playScenario } from '../tiering/tiered-cluster.ts'
import { count, withRemedySteps } from './remedy-steps.ts'
import { ScriptedApplication, TEXT } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'
import { QUICK_START } from './scripted-shop.ts'

const counted: Define = (builder) => count(builder.stream('a', NUMBERS))

test('an application runs once its input and its dead-letter topic are created', () =>
  withRemedySteps({}, async (steps, world) => {
    const config = { deadLetterTopic: 'failed' }
    await steps.expectStop(counted, /Output topics are missing: failed/, config)
    await world.topics.create(['failed'], 1)
    await steps.expectStop(counted, /Create the input topics/, config)
    await world.topics.create(['a'], 1)
    await steps.write('a', 0)
    await steps.runUntil(1, counted, config)
  }))

test('a larger max.message.bytes lets an aggregate continue', () =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    await steps.write('a', 0)
    await steps.runUntil(1, counted)
    await world.configure('app-s-changelog', { 'max.message.bytes': '70' })
    await steps.write('a', 0)
    await steps.expectStop(counted, /raise the topic's max.message.bytes/)
    await world.configure('app-s-changelog', { 'max.message.bytes': '1000000' })
    await steps.runUntil(2, counted)
  }))

test('a larger maxTimestampAhead accepts event times from the future', () =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    const ahead: Define = (builder) =>
      builder.stream('a', { ...NUMBERS, timestamp: ({ timestamp }) => timestamp + 2 * HOUR }).to('out')
    await steps.write('a', 1)
    await steps.expectStop(ahead, /raise maxTimestampAhead and the topic setting message.timestamp.after.max.ms/)
    await world.configure('out', { 'message.timestamp.after.max.ms': String(3 * HOUR) })
    await steps.runUntil(1, ahead, { maxTimestampAhead: 3 * HOUR })
  }))

test('a larger offset.metadata.max.bytes allows more joins in a task', () => {
  const properties = { ...QUICK_START, 'offset.metadata.max.bytes': '16384' }
  return playScenario(new ScriptedApplication({ properties }), async (app) => {
    await app.createTopics({ a: 1, b: 1, out: 1 })
    await app.launch((builder) => {
      const [left, right] = [builder.stream('a', TEXT), builder.stream('b', TEXT)]
      for (let number = 0; number < 30; number++)
        left.leftJoin(right, () => '', JoinWindows.of(1_000), { name: `orders-and-payments-${number}` }).to('out', TEXT)
    })
    for (const topic of ['a', 'b']) await app.put(topic, 'k', '')
    expect(await app.valuesOf('out', 30)).toHaveLength(30)
  })
})
