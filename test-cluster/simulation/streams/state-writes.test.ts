import { MemoryDisk, readCheckpoints } from '@kavka/streams/testing'
import { TEXT, withApplication } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'

const concatenated: Define = (builder) =>
  builder
    .stream('in', TEXT)
    .groupByKey()
    .reduce((all, value) => all + value, { store: 's' })
    .toStream()
    .mapValues((all) => String(all?.length))
    .to('out', TEXT)

test('an idle instance writes its committed state within seconds', () =>
  withApplication({ in: 1 }, async (app) => {
    const disk = new MemoryDisk()
    const offsetOnDisk = async (): Promise<number | undefined> => (await readCheckpoints(disk))[0]?.checkpoint?.offset
    const instance = await app.launch(concatenated, disk)
    await app.put('in', 'k', 'a')
    await app.valuesOf('out', 1)
    expect(await offsetOnDisk()).toBe(0)
    await app.sleep(5_500)
    expect(await offsetOnDisk()).toBe(1)
    await instance.close()
  }))

test('maxRequestSize does not limit a changelog record', () =>
  withApplication({ in: 1 }, async (app) => {
    const instance = await app.launch(concatenated, new MemoryDisk(), { maxRequestSize: 1_000 })
    await app.put('in', 'k', 'a'.repeat(2_000))
    expect(await app.valuesOf('out', 1)).toEqual(['2000'])
    await instance.close()
  }))
