/** Three `kavka server` processes on loopback, with their data in a temporary directory. */
import { randomInt } from 'node:crypto'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { alarmsIn, shortGroupTimeouts, startAll } from '@kavka/chaos'
import type { ChaosCluster, ChaosNode } from '@kavka/chaos'
import type { ClientProperties } from '@kavka/client'
import { withoutNodeVariables } from '../../node/left-over-variables.ts'
import { SUPERVISED_VARIABLE } from '../../node/supervisor-channel.ts'
import { IS_WINDOWS, SERVER_ARGUMENTS, spawnChild } from '../../supervisor/child.ts'
import type { Child, ChildExit } from '../../supervisor/child.ts'

const NODE_IDS = [1, 2, 3]
const START_OR_STOP_MS_MAX = 60_000
/** A node must not outlive a test that was killed. */
const EXIT_WITH_PARENT = ['--import', "data:text/javascript,process.on('disconnect',()=>process.exit(1))"]

export class TemporaryCluster implements ChaosCluster {
  readonly isManaged = true
  readonly clientProperties: ClientProperties
  readonly nodes: readonly TemporaryNode[]

  private constructor(ports: readonly number[], logDirectory: string) {
    const directory = mkdtempSync(join(tmpdir(), 'kavka-chaos-'))
    const client = (id: number): string => `127.0.0.1:${ports[2 * id - 2]}`
    const controller = (id: number): string => `127.0.0.1:${ports[2 * id - 1]}`
    this.clientProperties = { 'bootstrap.servers': NODE_IDS.map(client).join(',') }
    this.nodes = NODE_IDS.map((id) => {
      const properties = {
        'node.id': id,
        'process.roles': 'broker,controller',
        listeners: `PLAINTEXT://${client(id)},CONTROLLER://${controller(id)}`,
        'controller.listener.names': 'CONTROLLER',
        'controller.quorum.voters': NODE_IDS.map((voter) => `${voter}@${controller(voter)}`).join(','),
        'log.dirs': `data-${id}`,
        'kavka.http.port': 0,
        'default.replication.factor': 3,
        'min.insync.replicas': 2,
        'offsets.topic.num.partitions': 6,
        'transaction.state.log.num.partitions': 6,
        'share.coordinator.state.topic.num.partitions': 6,
        ...shortGroupTimeouts,
      }
      writeFileSync(
        join(directory, `node-${id}.properties`),
        Object.entries(properties)
          .map(([key, value]) => `${key}=${value}\n`)
          .join(''),
      )
      return new TemporaryNode(id, directory, resolve(logDirectory, `node-${id}.log`))
    })
    process.once('exit', () => {
      void this.dispose()
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
    })
  }

  static async create(logDirectory: string): Promise<TemporaryCluster> {
    const ports = new Set<number>()
    while (ports.size < 2 * NODE_IDS.length) {
      // Below the ephemeral range, so that an outgoing connection cannot take the port of a restarting node.
      const port = randomInt(10_000, 14_000)
      if (await isFree(port)) ports.add(port)
    }
    return new TemporaryCluster([...ports], logDirectory)
  }

  start(log: (line: string) => void): Promise<void> {
    log(`Starting ${this.nodes.length} temporary nodes`)
    return startAll(this.nodes)
  }

  nodeOf(brokerId: number): number {
    return brokerId
  }

  problems(): readonly string[] {
    return this.nodes.flatMap(({ nodeId, logFile }) =>
      alarmsIn(readFileSync(logFile, 'utf8')).map((alarm) => `node ${nodeId}: ${alarm}`),
    )
  }

  async dispose(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()))
  }
}

class TemporaryNode implements ChaosNode {
  readonly nodeId: number
  readonly logFile: string
  readonly #directory: string
  #child: Child | null = null
  #exited: Promise<ChildExit> | null = null

  constructor(nodeId: number, directory: string, logFile: string) {
    this.nodeId = nodeId
    this.#directory = directory
    this.logFile = logFile
    writeFileSync(logFile, '')
  }

  get isRunning(): boolean {
    return this.#child !== null
  }

  async start(): Promise<void> {
    if (this.isRunning) return
    const log = openSync(this.logFile, 'a')
    const env = { ...withoutNodeVariables(process.env), [SUPERVISED_VARIABLE]: '1' }
    const isServing = new Promise<boolean>((started) => {
      this.#exited = new Promise((exited) => {
        this.#child = spawnChild(
          [...EXIT_WITH_PARENT, ...SERVER_ARGUMENTS, `node-${this.nodeId}.properties`],
          { cwd: this.#directory, env, stdio: ['ignore', 'ignore', log, 'ipc'], detached: !IS_WINDOWS },
          {
            message: ({ kind }) => kind === 'serving' && started(true),
            exit: (exit) => {
              this.#child = null
              started(false)
              exited(exit)
            },
          },
        )
      })
    })
    closeSync(log)
    await this.#expect('start', isServing)
  }

  async kill(): Promise<void> {
    this.#child?.signal('SIGKILL')
    await this.#exited
  }

  terminate(): Promise<void> {
    this.#child?.signal('SIGTERM')
    return this.#expect(
      'shut down cleanly',
      this.#exited!.then(({ code }) => code === 0),
    )
  }

  async pause(): Promise<void> {
    this.#child?.signal('SIGSTOP')
  }

  async resume(): Promise<void> {
    this.#child?.signal('SIGCONT')
  }

  async #expect(action: string, hasSucceeded: Promise<boolean>): Promise<void> {
    const timeout = AbortSignal.timeout(START_OR_STOP_MS_MAX)
    const expired = new Promise<boolean>((done) => timeout.addEventListener('abort', () => done(false)))
    if (!(await Promise.race([hasSucceeded, expired])))
      throw new Error(`Node ${this.nodeId} did not ${action}; see ${this.logFile}`)
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((done, reject) => {
    const server = createServer()
    server.once('error', (error: NodeJS.ErrnoException) => (error.code === 'EADDRINUSE' ? done(false) : reject(error)))
    server.listen(port, '127.0.0.1', () => server.close(() => done(true)))
  })
}
