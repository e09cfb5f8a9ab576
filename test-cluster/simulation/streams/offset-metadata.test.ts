/** A task commits the times of its operators in the metadata of its offsets. */
import { JoinWindows } from '@kavka/streams'
import { TEXT, withApplication } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'

function joins(count: number): Define {
  return (builder) => {
    const [left, right] = [builder.stream('a', TEXT), builder.stream('b', TEXT)]
    for (let number = 0; number < count; number++)
      left.leftJoin(right, () => '', JoinWindows.of(1_000), { name: `orders-and-payments-${number}` }).to('out', TEXT)
  }
}

test('the metadata of a task with many joins fits the default limit', () =>
  withApplication({ a: 1, b: 1 }, async (app) => {
    const { stopped } = await app.launch(joins(15))
    for (const topic of ['a', 'b']) await app.put(topic, 'k', '')
    expect(await Promise.race([app.valuesOf('out', 15), stopped])).toHaveLength(15)
  }))

test('the error for too much metadata names the setting', () =>
  withApplication({ a: 1, b: 1 }, async (app) => {
    const { stopped } = await app.launch(joins(30))
    await Promise.all([app.put('a', 'k', ''), expect(stopped).rejects.toThrow('offset.metadata.max.bytes')])
  }))
