import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '../../support/process/eventually.ts'
import type { NodeProcess } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

async function refusal(node: NodeProcess): Promise<string> {
  node.launch()
  await eventually(() => !node.isRunning, { what: 'the node refuses to start' })
  expect(node.exitCode).toBe(1)
  return node.log()
}

test("rejects another cluster's data directory with a clear error", async () => {
  const cluster = await ProcessCluster.start({ nodes: 1 })
  try {
    await cluster.node(1).signal('SIGTERM')
    expect(cluster.node(1).exitCode).toBe(0)
    appendFileSync(cluster.node(1).propertiesFile, 'kavka.cluster.id=AnotherClusterEntirely\n')
    const log = await refusal(cluster.node(1))
    expect(log).toContain('meta.properties')
    expect(log).toContain('AnotherClusterEntirely')
  } finally {
    await cluster.dispose()
  }
}, 60_000)

test('reports a port that is in use', async () => {
  const cluster = await ProcessCluster.create({ nodes: 2 })
  try {
    appendFileSync(
      cluster.node(2).propertiesFile,
      `listeners=PLAINTEXT://127.0.0.1:${cluster.ports[0]!.client},CONTROLLER://127.0.0.1:${cluster.ports[1]!.controller}\n`,
    )
    cluster.node(1).launch()
    cluster.node(2).launch()
    await eventually(() => cluster.nodes.some((node) => !node.isRunning), { what: 'one of the two gives way' })
    const loser = cluster.nodes.find((node) => !node.isRunning)!
    expect(loser.log()).toContain(String(cluster.ports[0]!.client))
    expect(loser.exitCode).toBe(1)
  } finally {
    await cluster.dispose()
  }
}, 60_000)

test('a corrupt metadata log is reported with file and position, kept, and re-replicated', async () => {
  const cluster = await ProcessCluster.start()
  try {
    const node = cluster.node(3)
    await node.signal('SIGKILL')
    const folder = join(cluster.dataDirectory(3), '__cluster_metadata-0')
    const file = readdirSync(folder).find((name) => name.endsWith('.log'))!
    const bytes = readFileSync(join(folder, file))
    bytes[bytes.length >> 1]! ^= 1
    writeFileSync(join(folder, file), bytes)
    node.launch()
    await node.serving()
    expect(node.log()).toMatch(new RegExp(`${file} has .* at byte \\d+\\. Replicating the metadata log`))
    const kept = readdirSync(cluster.dataDirectory(3)).find((name) => name.endsWith('.corrupt'))!
    expect(readFileSync(join(cluster.dataDirectory(3), kept, file))).toEqual(bytes)
  } finally {
    await cluster.dispose()
  }
}, 60_000)

test('a node that is given more controllers ignores them and explains how to add them', async () => {
  const cluster = await ProcessCluster.start({ nodes: 1, properties: { 'kavka.cluster.id': 'OneNodeThatIsToGrow123' } })
  try {
    await cluster.node(1).signal('SIGTERM')
    const voters = `1@127.0.0.1:${cluster.ports[0]!.controller},2@127.0.0.1:2,3@127.0.0.1:3`
    appendFileSync(cluster.node(1).propertiesFile, `controller.quorum.voters=${voters}\n`)
    cluster.node(1).launch()
    await cluster.node(1).serving()
    expect(cluster.node(1).log()).toMatch(/Editing this list does not add controllers.*kavka quorum add/)
  } finally {
    await cluster.dispose()
  }
}, 60_000)

test('a node warns when it creates a cluster, and refuses to with kavka.cluster.creation.enable=false', async () => {
  const cluster = await ProcessCluster.start({ nodes: 1 })
  try {
    const node = cluster.node(1)
    expect(node.log()).toContain('creating a new cluster')
    await node.signal('SIGTERM')
    appendFileSync(node.propertiesFile, 'kavka.cluster.creation.enable=false\n')
    await cluster.startAll()
    await node.signal('SIGTERM')
    rmSync(cluster.dataDirectory(1), { recursive: true })
    expect(await refusal(node)).toContain('kavka.cluster.creation.enable=false forbids creating a new cluster')
  } finally {
    await cluster.dispose()
  }
}, 60_000)

test.each([
  ['log.segment.bytes=12', 'log.segment.bytes=12 is not allowed: Value must be at least 1048576'],
  ['advertised.listeners=PLAINTEXT://0.0.0.0:9092', 'clients cannot connect to 0.0.0.0; use the host name or address'],
  ['controller.quorum.voters=1@nowhere', 'controller.quorum.voters=1@nowhere is not allowed'],
])('%s fails startup with a clear error', async (line, sentence) => {
  const cluster = await ProcessCluster.create({ nodes: 1 })
  try {
    appendFileSync(cluster.node(1).propertiesFile, `${line}\n`)
    expect(await refusal(cluster.node(1))).toContain(sentence)
  } finally {
    await cluster.dispose()
  }
})
