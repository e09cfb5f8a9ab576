import { cpSync, readdirSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { layoutOf, loadBrokerConfig, silentLogger } from '@kavka/kernel'
import { MemoryFileSystem, MemoryKeyValueStore, VirtualScheduler } from '@kavka/testkit'
import { TestNodes } from '../testing/test-nodes.ts'
import { METADATA_FOLDER } from './metadata-directory.ts'
import { BoundMetadataDirectory, recordMetadataDisk, unmountedMetadataError } from './node-disks.ts'

function filesIn(directory: string): unknown {
  return readdirSync(directory, { recursive: true, withFileTypes: true }).map((entry) => {
    const path = join(entry.parentPath, entry.name)
    return [path, entry.isFile() ? readFileSync(path).toString('base64') : null]
  })
}

test.each([
  ['its only directory', '', 'broker,controller'],
  ['its metadata store', METADATA_FOLDER, 'broker,controller'],
  ['the directory of a controller', '', 'controller'],
])(
  'a node stops if %s is replaced with a copy, and leaves the copy unchanged',
  async (_, name, roles) => {
    const cluster = new TestNodes({}, () => roles)
    try {
      await cluster.startAll(1)
      const path = join(cluster.directories(1)[0]!, name)
      renameSync(path, `${path}.original`)
      cpSync(`${path}.original`, path, { recursive: true })
      const before = filesIn(path)
      expect((await cluster.nodes.get(1)!.node.failed).message).toContain(`${path} is no longer the directory`)
      await cluster.stop(1)
      expect(filesIn(path)).toEqual(before)
    } finally {
      await cluster.clear()
    }
  },
  20_000,
)

test('a metadata write fails if the directory is displaced before or during it', async () => {
  const [disk, scheduler, fail] = [new MemoryFileSystem(), new VirtualScheduler(), jest.fn()]
  disk.makeDirectory('/data/store')
  const bound = new BoundMetadataDirectory('/data', { disk, scheduler, fail })
  const stored = new MemoryKeyValueStore({ writeDelayMs: 1 }, { scheduler })
  const store = await bound.openStore('/data/store', () => Promise.resolve(stored))
  const write = (key: string) => store.write([{ kind: 'put', key, value: Buffer.from('') }]).catch(String)
  const during = write('during')
  disk.mount('/data')
  const after = write('after')
  await scheduler.advance(10)
  expect(await Promise.all([during, after])).toEqual([
    expect.stringContaining('ESTALE'),
    expect.stringContaining('ESTALE'),
  ])
  expect([...stored.content.keys()]).toEqual(['during'])
  expect(fail).toHaveBeenCalled()
  bound.stop()
})

test('a controller without the broker role remembers its disk', () => {
  const loaded = loadBrokerConfig(
    new Map([
      ['process.roles', 'controller'],
      ['node.id', '1'],
      ['controller.quorum.voters', '1@127.0.0.1:9093'],
      ['listeners', 'CONTROLLER://127.0.0.1:9093'],
      ['controller.listener.names', 'CONTROLLER'],
      ['log.dirs', '/disk/data'],
    ]),
  )
  const layout = loaded.ok ? layoutOf(loaded.value.config, '127.0.0.1') : loaded
  if (!layout.ok) throw new Error(JSON.stringify(layout.error))
  const fs = new MemoryFileSystem()
  const world = {
    fs,
    logger: silentLogger,
    mountPointOf: (path: string) => fs.mountPointOf(path),
    processes: { id: 1, host: 'host', incarnation: () => null },
    stateDirectory: '/state',
  }
  fs.makeDirectory('/disk')
  fs.mount('/disk')
  recordMetadataDisk(layout.value, world)
  expect(unmountedMetadataError(layout.value, world)).toBeNull()
  fs.unmount('/disk')
  expect(unmountedMetadataError(layout.value, world)).toContain('no disk is mounted there')
})
