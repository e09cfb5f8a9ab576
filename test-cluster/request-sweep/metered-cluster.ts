/** Two nodes on a `MeteredLoop`, with disks and a network in memory. Node 1 is also the controller. */
import { brokerProofOf } from '@kavka/broker'
import type { MetadataImage } from '@kavka/controller'
import { createMetrics, replaceFileDurably, seededRandom, silentLogger } from '@kavka/kernel'
import type { HttpAnswer, HttpRequest } from '@kavka/network'
import { startNode, Switchboard } from '@kavka/node'
import type { NodeParts } from '@kavka/node'
import { apis, decodeResponse, encodeRequestFrame, FRAME_LENGTH_BYTES, nodeId } from '@kavka/protocol'
import type { ApiMessages, ApiName, Encodable } from '@kavka/protocol'
import { MemoryFileSystem, MemoryKeyValueStore, MemoryObjectStore, Network, SimulatedProcess } from '@kavka/testkit'
import type { Universe } from '@kavka/testkit'
import { settingsOf } from '../simulation/node/node-configuration.ts'
import { SCRIPTED_SWARM } from '../simulation/scripted-swarm.ts'
import { Sockets } from '../simulation/world/sockets.ts'
import type { SimulatedSocket } from '../simulation/world/sockets.ts'
import { MeteredLoop } from './metered-loop.ts'

const CLIENT = 100
const PORT = 9092
/** Longer than the sweep, so that members stay without heartbeats. */
export const SESSION_MS = 36_000_000

const apisByName = new Map(Array.from(apis.values(), (api) => [api.name, api]))

function propertiesOf(id: number): Map<string, string> {
  const properties = {
    'process.roles': id === 1 ? 'broker,controller' : 'broker',
    'node.id': id,
    'controller.quorum.voters': '1@node-1:9093',
    listeners: `PLAINTEXT://node-${id}:${PORT}${id === 1 ? ',CONTROLLER://node-1:9093' : ''}`,
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': '/data',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
    'kavka.console.enable': id === 1,
    'kavka.console.allow.anonymous': true,
    'group.initial.rebalance.delay.ms': 0,
    'group.max.session.timeout.ms': SESSION_MS,
    'group.share.max.size': 1_000,
    'transaction.max.timeout.ms': SESSION_MS,
    'transaction.state.log.min.isr': 1,
    'share.coordinator.state.topic.min.isr': 1,
  }
  const internalTopics = ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic']
  return new Map([
    ...Object.entries(properties).map(([key, value]) => [key, String(value)] as const),
    ...internalTopics.flatMap((topic) =>
      ['num.partitions', 'replication.factor'].map((key) => [`${topic}.${key}`, '1'] as const),
    ),
    ...['consumer', 'share', 'streams'].flatMap((type) =>
      ['session', 'max.session'].map((key) => [`group.${type}.${key}.timeout.ms`, String(SESSION_MS)] as const),
    ),
  ])
}

/** `MemoryFileSystem` visits all files for these calls, which would count as the node's cost. */
class ConstantTimeDisk extends MemoryFileSystem {
  readonly #process: SimulatedProcess
  readonly #space = super.space('/')

  constructor(process: SimulatedProcess) {
    super({}, { scheduler: process })
    this.#process = process
  }

  override space(): ReturnType<MemoryFileSystem['space']> {
    return this.#space
  }

  override syncDirectory(): void {}

  override syncDirectoryInBackground(): Promise<void> {
    return this.#process.sleep(1)
  }
}

export class MeteredCluster {
  readonly loop = new MeteredLoop()
  readonly #universe: Universe = {
    scheduler: this.loop,
    random: () => seededRandom(1),
    fail: (error) => {
      throw error
    },
    watch: (name) => () => void (this.loop.node = name === 'client' ? null : name),
    spoilt: () => {},
  }
  readonly #network = new Network({ ...SCRIPTED_SWARM.network, delayMsMin: 0.1, delayMsMax: 0.1 }, this.#universe)
  readonly #sockets = new Sockets({ network: this.#network })
  readonly #switchboard = new Switchboard({
    wires: this.#network,
    nodeAt: (host) => nodeId(Number(host.slice('node-'.length))),
  })
  readonly client = new SimulatedProcess('client', this.#universe)
  readonly #idleSockets: SimulatedSocket[] = []
  #parts!: NodeParts
  #answerHttp!: (request: HttpRequest) => Promise<HttpAnswer>

  constructor() {
    this.#network.bind(CLIENT, this.client)
  }

  get image(): MetadataImage {
    return this.#parts.metadata.loader.image
  }

  async start(id: number): Promise<void> {
    const process = new SimulatedProcess(`node ${id}`, this.#universe)
    this.#network.bind(id, process)
    const fs = new ConstantTimeDisk(process)
    const [random, net] = [seededRandom(id), this.#sockets.netOf(id, process)]
    const settings = { ...settingsOf(nodeId(id), propertiesOf(id)), overwritesReleasedMemory: false }
    const started = await startNode(settings, {
      scheduler: process,
      calendar: process,
      isClockShared: true,
      random,
      logger: silentLogger,
      metrics: createMetrics(process),
      version: 'test',
      fs,
      openStore: (directory) => {
        replaceFileDurably(fs, `${directory}/CURRENT`, '')
        return Promise.resolve(new MemoryKeyValueStore({ writeDelayMs: 1 }, { scheduler: process }))
      },
      openObjectStore: () => new MemoryObjectStore({}, { scheduler: process, random }).connect(process),
      processes: { id, host: process.name, incarnation: () => null },
      lockFile: () => () => {},
      mountPointOf: () => null,
      net: {
        ...net,
        createHttpServer: (answer, ...rest) => {
          if (id === 1) this.#answerHttp = answer
          return net.createHttpServer(answer, ...rest)
        },
      },
      createTransport: this.#switchboard.transportFactory(),
      process: { descriptorsMax: Infinity, heapBytesMax: Infinity, lastingHeapBytesMax: Infinity, describe: () => {} },
      assembled: (parts) => {
        if (id === 1) this.#parts = parts
      },
    })
    if (!started.ok) throw new Error(started.error)
  }

  kill(id: number): void {
    this.#network.processAt(id)!.isAlive = false
    this.#network.unbind(id, 'up')
    this.#sockets.unbind(id)
    this.#switchboard.hangUp(nodeId(id))
  }

  async until(condition: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await condition())) await this.client.sleep(50)
  }

  /** Sends a request to node 1. Throws if the node closes the connection. */
  async send<Name extends ApiName>(
    name: Name,
    request: Encodable<ApiMessages[Name]['request']>,
    version?: number,
  ): Promise<ApiMessages[Name]['response']> {
    const api = apisByName.get(name)!
    const apiVersion = version ?? this.#parts.tables.broker!.handlerOf(api.key)!.versions[1]
    const brokerProof = api.clusterAction ? brokerProofOf(this.image, nodeId(1), nodeId(1)) : null
    const header = { apiVersion, correlationId: 1, clientId: 'sweep', ...(brokerProof && { brokerProof }) }
    const socket = this.#idleSockets.pop() ?? (await this.#connect())
    const frame = await exchange(socket, encodeRequestFrame({ ...header, codec: api.requestCodec, request }))
    if (frame === null) throw new Error(`The broker closed the connection after ${name}`)
    if (brokerProof === null) this.#idleSockets.push(socket)
    else socket.destroy()
    return decodeResponse(api.responseCodec, apiVersion, frame).response as ApiMessages[Name]['response']
  }

  closeConnections(): void {
    for (const socket of this.#idleSockets.splice(0)) socket.destroy()
  }

  /** Calls the HTTP port of node 1. An endless stream is read up to its first chunk. */
  async http(method: string, url: string, body?: object): Promise<{ status: number; text: string }> {
    const ended = new AbortController()
    const bytes = Buffer.from(body === undefined ? '' : JSON.stringify(body))
    const headers = new Map([
      ['host', 'localhost'],
      ['content-type', 'application/json'],
    ])
    const request: HttpRequest = {
      method,
      url,
      authorization: null,
      certificate: null,
      isEncrypted: false,
      address: '127.0.0.1',
      connection: {},
      signal: ended.signal,
      header: (name) => headers.get(name) ?? null,
      readBody: (bytesMax) => Promise.resolve(bytes.length > bytesMax ? null : bytes),
      streamBody: () => ReadableStream.from([bytes]),
      isAnswered: () => true,
      reserve: () => true,
    }
    await new Promise<void>((resolve) => this.#network.processAt(1)!.soon(resolve))
    const answer = await this.#answerHttp(request)
    const chunks: (string | Uint8Array)[] = []
    if (typeof answer.body === 'string' || Buffer.isBuffer(answer.body)) chunks.push(answer.body)
    else for await (const chunk of answer.body) if (chunks.push(chunk) > 0 && url.includes('/tail')) break
    ended.abort()
    await this.client.sleep(0)
    return { status: answer.status, text: chunks.join('') }
  }

  #connect(): Promise<SimulatedSocket> {
    const socket = this.#sockets.connect(CLIENT, this.client, 1, PORT)
    return new Promise((resolve) => void socket.once('connect', () => resolve(socket)))
  }
}

/** Returns the response frame without its length, or null if the connection closes. */
function exchange(socket: SimulatedSocket, request: readonly Buffer[]): Promise<Buffer | null> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = []
    let size = 0
    socket.removeAllListeners()
    socket.on('close', () => resolve(null))
    socket.on('data', (chunk: Buffer) => {
      chunks.push(chunk)
      size += chunk.length
      if (size === FRAME_LENGTH_BYTES + chunks[0]!.readInt32BE())
        resolve(Buffer.concat(chunks).subarray(FRAME_LENGTH_BYTES))
    })
    socket.writeOwn(Buffer.concat(request))
  })
}
