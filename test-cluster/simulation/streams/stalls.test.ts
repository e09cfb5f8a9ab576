import { NUMBERS } from '../../streams/event-topics.ts'
import { withSimulatedApplication } from './simulated-application.ts'

test('an asynchronous mapper that does not return is logged with its record', () =>
  withSimulatedApplication(async (world) => {
    const gate = Promise.withResolvers<number>()
    await world.topics.create(['in', 'out'], 1)
    await world.topics.write('in', [{ key: 'a', value: 1, time: 1 }])
    world.spawn((builder) =>
      builder
        .stream('in', NUMBERS)
        .mapValuesAsync(() => gate.promise, { concurrency: 1 })
        .to('out', NUMBERS),
    )
    const warning = 'No progress on task 0_0 (mapValuesAsync for in-0 at offset 0)'
    await world.eventually(async () => expect(world.log).toContain(warning), 60_000)
    gate.resolve(1)
  }))
