/**
 * The file sweep for the files that the simulation lacks: those of LevelDB, their write positions, and the lock file.
 * The nodes run in this process, on a real disk. `simulation/files/` sweeps all other files.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { alterConfigs, createTopics, KafkaClient } from '@kavka/client'
import { createMetrics, nodeFileSystem, silentLogger } from '@kavka/kernel'
import { machineWorld, METADATA_FOLDER, startNode } from '@kavka/node'
import type { RunningNode } from '@kavka/node'
import { ConfigResourceType } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { freePorts } from '@kavka/testkit'
import { settingsOf } from '../../simulation/node/node-configuration.ts'
import {
  applyChanges,
  changesOf,
  FILE_FAULTS,
  kindsIn,
  readFiles,
  writeFiles,
} from '../../support/files/file-faults.ts'
import type { FileFault, Files } from '../../support/files/file-faults.ts'
import { eventually } from '../../support/process/eventually.ts'

const TOPIC = { type: ConfigResourceType.TOPIC, name: 'orders' }
const SETTING = 'retention.bytes'
/** Each start adds a table, and LevelDB merges four of them. */
const RESTARTS_MAX = 5
const TIMEOUT_MS = 240_000

type State = 'running' | 'stopped'

/** Node 1 gets the faults. A topic setting counts the changes of the metadata. */
class SweptNodes {
  readonly #home = mkdtempSync(join(tmpdir(), 'kavka-file-sweep-'))
  readonly #running = new Map<number, RunningNode>()
  readonly #ports: readonly number[]
  readonly ids: readonly number[]
  /** The latest states of the files of node 1, oldest first. */
  history: readonly Files[] = []
  /** The files of node 1 after its latest shutdown. */
  backup: Files = new Map()
  /** The faults that have changed a file. */
  readonly cases: string[] = []
  #version = 0

  constructor(ports: readonly number[]) {
    this.#ports = ports
    this.ids = Array.from({ length: ports.length / 2 }, (_, index) => index + 1)
  }

  directory(id: number): string {
    return join(this.#home, String(id))
  }

  files(id: number): Files {
    const directory = this.directory(id)
    const others = ['.lock', `${METADATA_FOLDER}.write-position`].filter((name) =>
      nodeFileSystem.exists(join(directory, name)),
    )
    return new Map([
      ...readFiles(nodeFileSystem, directory, `${METADATA_FOLDER}/`),
      ...others.map((name) => [name, nodeFileSystem.readFile(join(directory, name))] as const),
    ])
  }

  /** The nodes have different lives, so that their files differ in size. */
  async create(changeCount: number): Promise<void> {
    expect(await Promise.all(this.ids.map((id) => this.start(id)))).toEqual(this.ids.map(() => null))
    await this.#withClient((client) => createTopics(client, [{ name: TOPIC.name, assignment: [this.ids] }]))
    for (let count = 0; count < changeCount; count++) await this.change()
    await this.restart()
    await this.restart()
    if (this.ids.length === 1) return
    await this.stop(2)
    expect(await this.start(2)).toBeNull()
  }

  /** Resolves to null, or to the reason why the node does not start. */
  async start(id: number): Promise<string | null> {
    const controllerAddress = (one: number): string => `127.0.0.1:${this.#ports[2 * one - 1]}`
    const properties = {
      'process.roles': 'broker,controller',
      'node.id': String(id),
      'controller.quorum.voters': this.ids.map((one) => `${one}@${controllerAddress(one)}`).join(','),
      listeners: `PLAINTEXT://127.0.0.1:${this.#ports[2 * id - 2]},CONTROLLER://${controllerAddress(id)}`,
      'controller.listener.names': 'CONTROLLER',
      'log.dirs': this.directory(id),
      'kavka.http.port': '0',
    }
    const world = { ...machineWorld, version: 'test', metrics: createMetrics(), logger: silentLogger }
    const started = await startNode(settingsOf(id as NodeId, new Map(Object.entries(properties))), world)
    if (!started.ok) return started.error
    this.#running.set(id, started.value)
    return null
  }

  async stop(id: number): Promise<void> {
    await this.#running.get(id)?.stop()
    this.#running.delete(id)
  }

  async restart(): Promise<void> {
    await this.stop(1)
    this.backup = this.files(1)
    expect(await this.start(1)).toBeNull()
    await this.change()
  }

  /** Resolves when node 1 serves the change. */
  async change(): Promise<void> {
    const value = String(1_000_000 + ++this.#version)
    await this.#withClient((client) => alterConfigs(client, TOPIC, [[SETTING, value]]))
    await this.expectLatest()
  }

  remember(): void {
    this.history = [...this.history.slice(-RESTARTS_MAX), this.files(1)]
  }

  async expectLatest(): Promise<void> {
    const resources = [{ resourceType: TOPIC.type, resourceName: TOPIC.name, configurationKeys: [SETTING] }]
    await this.#withClient(async (client) => {
      const connection = await client.connectTo(1)
      const isLatest = async (): Promise<boolean> => {
        const { results } = await connection.request('DescribeConfigs', { resources })
        return results[0]!.configs[0]?.value === String(1_000_000 + this.#version)
      }
      await eventually(isLatest, { what: 'node 1 to serve the latest metadata' })
    })
  }

  async dispose(): Promise<void> {
    await Promise.all(this.ids.map((id) => this.stop(id)))
    rmSync(this.#home, { recursive: true })
  }

  async #withClient(work: (client: KafkaClient) => Promise<unknown>): Promise<void> {
    const client = new KafkaClient({ 'bootstrap.servers': `127.0.0.1:${this.#ports[0]}` })
    await work(client).finally(() => client.close())
  }
}

async function withNodes<Result>(
  count: number,
  changeCount: number,
  work: (nodes: SweptNodes) => Promise<Result>,
): Promise<Result> {
  const nodes = new SweptNodes(await freePorts(2 * count))
  try {
    await nodes.create(changeCount)
    return await work(nodes)
  } finally {
    await nodes.dispose()
  }
}

/** Returns the forbidden outcome, or null. */
async function strike(
  nodes: SweptNodes,
  state: State,
  kind: string,
  fault: FileFault,
  foreign: Files,
): Promise<string | null> {
  for (let count = 0; count < RESTARTS_MAX && !kindsIn(nodes.files(1)).has(kind); count++) await nodes.restart()
  nodes.remember()
  await nodes.change()
  if (state === 'stopped') await nodes.stop(1)
  const files = nodes.files(1)
  const changes = changesOf(fault, kindsIn(files).get(kind)!, files, { history: nodes.history, foreign })
  if (changes.size > 0) nodes.cases.push(`${kind} ${fault}`)
  applyChanges(nodeFileSystem, nodes.directory(1), fault, changes)
  if (state === 'running') {
    await nodes.change()
    await nodes.stop(1)
  }
  const before = dataIn(nodes.files(1))
  const refusal = await nodes.start(1)
  if (refusal === null) return nodes.expectLatest().then(() => null)
  if (nodes.ids.length > 1) throw new Error(`Node 1 does not replicate the log from the quorum: ${refusal}`)
  const isUnchanged = dataIn(nodes.files(1)) === before
  // The operator restores the backup.
  rmSync(join(nodes.directory(1), METADATA_FOLDER), { recursive: true })
  writeFiles(nodeFileSystem, nodes.directory(1), nodes.backup)
  expect(await nodes.start(1)).toBeNull()
  await nodes.change()
  if (![...changes.keys()].some((path) => refusal.includes(basename(path)))) return `no file is named in: ${refusal}`
  return isUnchanged ? null : `the node changed its files before it stopped with: ${refusal}`
}

function dataIn(files: Files): string {
  const data = [...files].filter(([path]) => /\.(log|ldb)$|MANIFEST/.test(path))
  return data.map(([path, content]) => `${path} ${content.toString('hex')}`).join()
}

test.each([
  [1, 'running'],
  [1, 'stopped'],
  [3, 'running'],
  [3, 'stopped'],
] as const)(
  'in a cluster of %d, a %s node keeps its metadata or names the file',
  async (count, state) => {
    const ofOtherCluster = count === 1 ? await withNodes(1, 10, async (other) => other.files(1)) : null
    await withNodes(count, 1, async (nodes) => {
      const all = [...kindsIn(nodes.files(1)).keys()]
      const failures: string[] = []
      // A clean shutdown removes the lock file.
      for (const kind of all.filter((one) => state === 'running' || one !== '.lock'))
        for (const fault of FILE_FAULTS) {
          const failure = await strike(nodes, state, kind, fault, ofOtherCluster ?? nodes.files(2)).catch(
            (error: unknown) => {
              throw new Error(`The case "${kind} ${fault}" did not complete`, { cause: error })
            },
          )
          if (failure !== null) failures.push(`${kind} ${fault}: ${failure}`)
        }
      expect(failures).toEqual([])
      const kinds = ['N.log', 'MANIFEST-N', 'write-position'].map((name) => `__cluster_metadata-N/${name}`)
      const cases = kinds.flatMap((kind) => FILE_FAULTS.map((fault) => `${kind} ${fault}`))
      expect(nodes.cases).toEqual(expect.arrayContaining([...cases, '__cluster_metadata-N/N.ldb foreign']))
    })
  },
  TIMEOUT_MS,
)
