/** Where the schema registry is on by default, and that it costs nothing elsewhere. */
import { startCluster } from '@kavka/kavka/testing'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'

const LIBRARY = new URL('../../../packages/kavka/dist/index.js', import.meta.url).href

/** The schema packages that a process loads to start a node. */
async function loadedWith(properties: object): Promise<unknown> {
  const script = `
    import { registerHooks } from 'node:module'
    const loaded = new Set()
    registerHooks({ load: (url, context, next) => (loaded.add(/features\\/(schemas|schema-registry)\\//.exec(url)?.[1]), next(url, context)) })
    const { startNode } = await import(${JSON.stringify(LIBRARY)})
    await (await startNode({ properties: ${JSON.stringify(properties)} })).stop()
    console.log(JSON.stringify([...loaded].filter(Boolean).sort()))`
  const { stdout, stderr, exitCode } = await runCommand(process.execPath, ['--input-type=module', '-e', script])
  return exitCode === 0 ? JSON.parse(stdout) : stderr
}

test('a node loads the code of the registry only if it is enabled', async () => {
  const enabled = { 'kavka.schema.registry.enable': true, 'kavka.schema.registry.allow.anonymous': true }
  expect(await loadedWith({})).toEqual([])
  expect(await loadedWith(enabled)).toEqual(['schema-registry', 'schemas'])
}, 60_000)

test.each(['wall', 'manual'] as const)(
  'a test cluster with the %s clock has a registry',
  async (clock) => {
    const cluster = await startCluster({ nodes: 3, clock })
    const register = async (subject: string, schema: string): Promise<unknown> => {
      const request = { method: 'POST', body: JSON.stringify({ schema }) }
      return (await fetch(`${cluster.schemaRegistryUrl}/subjects/${subject}/versions`, request)).json()
    }
    try {
      expect(await register('a', '"int"')).toMatchObject({ id: 1 })
      await cluster.node(1).kill()
      expect(await register('b', '"long"')).toMatchObject({ id: 2 })
    } finally {
      await cluster.stop()
    }
  },
  60_000,
)
