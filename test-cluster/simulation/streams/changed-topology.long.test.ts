import { MemoryDisk } from '@kavka/streams/testing'
import { TEXT, withApplication } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'

const version =
  (name: string): Define =>
  (builder) =>
    builder
      .table('a', { ...TEXT, store: name })
      .toStream()
      .mapValues(() => name)
      .to('out', TEXT)

test('a new instance starts, waits until the last old instance has stopped, and continues at its offsets', () =>
  withApplication({ a: 1 }, async (app) => {
    const old = [await app.launch(version('old')), await app.launch(version('old'))]
    const waiting = await app.launch(version('new'))
    for (const [index, instance] of old.entries()) {
      await app.put('a', 'k', '')
      await app.valuesOf('out', index + 1)
      expect(waiting.state).toBe('REBALANCING')
      await instance.close()
    }
    await app.put('a', 'k', '')
    expect(await app.valuesOf('out', 3)).toEqual(['old', 'old', 'new'])
    expect(app.log).toContain('has another topology')
    expect(app.log).not.toMatch(/kafkajs/i)
  }))

test('a waiting instance closes without disturbing the old one', () =>
  withApplication({ a: 1 }, async (app) => {
    await app.launch(version('old'))
    await (await app.launch(version('new'))).close()
    await app.put('a', 'k', '')
    expect(await app.valuesOf('out', 1)).toEqual(['old'])
  }))

test('an instance does not wait for its own crashed process', () =>
  withApplication({ a: 1 }, async (app) => {
    const disk = new MemoryDisk()
    await app.launch(version('old'), disk)
    app.instanceHosts[0]!.process.pause()
    expect((await app.launch(version('new'), disk)).state).toBe('RUNNING')
  }))
