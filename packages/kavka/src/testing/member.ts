/**
 * One node of a test cluster: a simulated host with a persistent disk, and the successive incarnations of its process.
 */
import { createMetrics, replaceFileDurably } from '@kavka/kernel'
import type { Logger, Random, Scheduler } from '@kavka/kernel'
import { startNode } from '@kavka/node'
import type { NodeParts, RunningNode, Switchboard } from '@kavka/node'
import type { NodeId } from '@kavka/protocol'
import { MemoryFileSystem, MemoryKeyValueStore, SimulatedProcess } from '@kavka/testkit'
import type { MemoryObjectStore, Network, Universe } from '@kavka/testkit'
import { localHttpProperties, REST_PROXY, SCHEMA_REGISTRY } from '../node/local-console.ts'
import { settingsOf } from '../node/node-settings.ts'
import { BUILD } from '../version.ts'
import { NodeNet } from './node-net.ts'

export interface MemberDependencies {
  readonly universe: Universe
  readonly calendar: Scheduler
  readonly network: Network
  readonly switchboard: Switchboard
  readonly bucket: MemoryObjectStore
  readonly random: Random
  /** Shared by all nodes, so that the sequence continues after a controller failover. */
  readonly controllerRandom: Random
  readonly logger: Logger
  /** `port` is the client port; 0 selects a free port. */
  propertiesOf(port: number): ReadonlyMap<string, string>
  assembled(parts: NodeParts): void
}

/** One run of the node's process. */
interface Incarnation {
  readonly process: SimulatedProcess
  /** The same process, scheduled on the calendar clock. */
  readonly aging: SimulatedProcess
  readonly net: NodeNet
  parts: NodeParts | null
  running: RunningNode | null
  /** Resolves when the node is ready, or when it exits before that. */
  started: Promise<void>
  /** The reason why startup failed. */
  startError: Error | null
  /**
   * Resolves when the process has exited. Callers race their requests against this promise, because a dead process
   * never responds.
   */
  readonly over: Promise<void>
  readonly setOver: () => void
}

const CLIENTS = 'PLAINTEXT'

export class Member {
  readonly id: NodeId
  readonly #deps: MemberDependencies
  readonly disk: MemoryFileSystem
  #store = new MemoryKeyValueStore()
  #current: Incarnation | null = null
  #incarnationCount = 0
  port = 0

  constructor(id: NodeId, deps: MemberDependencies) {
    this.id = id
    this.#deps = deps
    this.disk = new MemoryFileSystem({}, { scheduler: deps.universe.scheduler })
  }

  get name(): string {
    return `node ${this.id}`
  }

  /** Null while the node is down or not yet assembled. */
  get parts(): NodeParts | null {
    return this.#current?.parts ?? null
  }

  get isUp(): boolean {
    return this.#current?.running != null
  }

  get restProxyUrl(): string | null {
    return this.#current?.running?.serviceUrls.get(REST_PROXY) ?? null
  }

  get schemaRegistryUrl(): string | null {
    return this.#current?.running?.serviceUrls.get(SCHEMA_REGISTRY) ?? null
  }

  get consoleUrl(): string | null {
    return this.#current?.running?.consoleUrl ?? null
  }

  async start(): Promise<void> {
    if (this.#current === null) this.#begin()
    const current = this.#current!
    await current.started
    if (current.startError !== null) throw current.startError
  }

  #begin(): void {
    const { universe, calendar, network } = this.#deps
    const { name } = this
    const process = new SimulatedProcess(name, universe)
    const aging = new SimulatedProcess(name, { ...universe, scheduler: calendar })
    let setOver = (): void => {}
    const over = new Promise<void>((resolve) => {
      setOver = resolve
    })
    const current: Incarnation = {
      process,
      aging,
      net: new NodeNet(),
      parts: null,
      running: null,
      started: over,
      startError: null,
      over,
      setOver,
    }
    this.#current = current
    network.bind(this.id, process)
    current.started = Promise.race([this.#run(current), current.over])
  }

  async #run(current: Incarnation): Promise<void> {
    const { switchboard, random, controllerRandom, logger, propertiesOf, assembled } = this.#deps
    const { process } = current
    // Capture this incarnation's store, because the next incarnation replaces the store.
    const store = this.#store
    const properties = propertiesOf(this.port)
    // All nodes have the same properties, so they could not all bind a fixed port.
    const hasFreePort = properties.get('kavka.http.port') === '0'
    const defaults = hasFreePort ? localHttpProperties(settingsOf(properties), [SCHEMA_REGISTRY, REST_PROXY]) : []
    const settings = settingsOf(new Map([...properties, ...defaults]))
    current.net.servesHttp =
      settings.config.kavkaConsoleEnable ||
      settings.config.kavkaSchemaRegistryEnable ||
      settings.config.kavkaRestProxyEnable
    const started = await startNode(settings, {
      scheduler: process,
      calendar: current.aging,
      isClockShared: true,
      random,
      controllerRandom,
      logger,
      metrics: createMetrics(process),
      ...BUILD,
      fs: this.disk,
      openStore: (directory) => {
        // This file signals that a metadata log exists. The store itself is not on the simulated disk.
        if (!this.disk.exists(`${directory}/CURRENT`)) replaceFileDurably(this.disk, `${directory}/CURRENT`, '')
        return Promise.resolve(store)
      },
      openObjectStore: () => this.#deps.bucket.connect(process),
      processes: { id: ++this.#incarnationCount, host: this.name, incarnation: () => null },
      lockFile: () => () => {},
      mountPointOf: () => null,
      net: current.net,
      createTransport: switchboard.transportFactory(),
      process: { descriptorsMax: Infinity, heapBytesMax: Infinity, lastingHeapBytesMax: Infinity, describe: () => {} },
      assembled: (parts) => {
        current.parts = parts
        assembled(parts)
      },
    })
    if (this.#current !== current) return
    if (!started.ok) {
      current.startError = new Error(`node ${this.id} cannot start: ${started.error}`)
      return this.#end('killed')
    }
    current.running = started.value
    this.port = started.value.ports.get(CLIENTS)!
    void started.value.failed.then(async () => {
      if (this.#current === current) await this.kill()
    })
  }

  /** A controlled shutdown: transfers leadership and completes in-flight requests. */
  async stop(): Promise<void> {
    const current = this.#current
    if (current === null) return
    await Promise.race([current.running?.stop(), current.over])
    if (this.#current === current) await this.#end('stopped')
  }

  /** Stops immediately, like `kill -9`. Written data is kept for the next start. */
  async kill(): Promise<void> {
    await this.#end('killed')
  }

  get isPaused(): boolean {
    return this.#current?.net.isPaused ?? false
  }

  pause(): void {
    this.#current?.process.pause()
    this.#current?.aging.pause()
    this.#current?.net.pause()
  }

  resume(): void {
    this.#current?.process.resume()
    this.#current?.aging.resume()
    this.#current?.net.resume()
  }

  fillDisk(): void {
    this.disk.otherProgram.takeAll('bytes')
    this.#reviewSpace()
  }

  freeDisk(): void {
    this.disk.otherProgram.returnAll()
    this.#reviewSpace()
  }

  /** A node measures its disk every second, which a test should not wait for and a manual clock never reaches. */
  #reviewSpace(): void {
    this.parts?.broker?.logs.space.review()
  }

  async #end(how: 'stopped' | 'killed'): Promise<void> {
    const current = this.#current
    if (current === null) return
    this.#current = null
    current.process.isAlive = false
    current.aging.isAlive = false
    this.#deps.network.unbind(this.id, 'up')
    this.#deps.switchboard.hangUp(this.id)
    if (how === 'killed') this.#store.crash()
    this.#store = this.#store.reopen()
    await current.net.cut()
    current.setOver()
  }
}
