/** Operates the quorum of a process cluster through the `kavka` command, as a user does. */
import assert from 'node:assert/strict'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { QuorumDescription } from '@kavka/client'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import type { CommandResult } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import type { ProcessCluster } from '../../support/process/process-cluster.ts'

export class QuorumOperator {
  readonly cluster: ProcessCluster
  /** Added to each command that connects to the cluster. */
  clientOptions: readonly string[] = []

  constructor(cluster: ProcessCluster) {
    this.cluster = cluster
  }

  /** The client addresses of the running nodes. */
  get brokers(): string {
    const { nodes, ports } = this.cluster
    return ports.flatMap(({ host, client }, index) => (nodes[index]!.isRunning ? [`${host}:${client}`] : [])).join(',')
  }

  controllerAddress(id: number): string {
    const { host, controller } = this.cluster.ports[id - 1]!
    return `${host}:${controller}`
  }

  /** Runs a command that needs no cluster. */
  local(...args: string[]): Promise<CommandResult> {
    return runCommand(process.execPath, [kavkaCommand, ...args])
  }

  /** Runs one of Kavka's `kafka-*` tools. */
  tool(name: string, ...args: string[]): Promise<CommandResult> {
    return runCommand(process.execPath, [join(dirname(kavkaCommand), 'kafka', `${name}.cjs`), ...args])
  }

  /** Reduces the file of node 1 to that of a default single node: one listener, and no roles or voters. */
  useDefaults(): void {
    const { host, client } = this.cluster.ports[0]!
    const unset = [
      'process.roles',
      'controller.quorum.voters',
      'controller.listener.names',
      'inter.broker.listener.name',
    ]
    this.configure(1, {
      ...Object.fromEntries(unset.map((key) => [key, ''])),
      listeners: `PLAINTEXT://${host}:${client}`,
    })
    this.cluster.ports[0] = { ...this.cluster.ports[0]!, controller: client }
  }

  attempt(command: string): Promise<CommandResult> {
    return this.local(...command.split(' '), '-b', this.brokers, ...this.clientOptions)
  }

  async run(command: string): Promise<string> {
    return succeeded(await this.attempt(command))
  }

  async describe(): Promise<QuorumDescription> {
    return JSON.parse(await this.run('quorum describe --json')) as QuorumDescription
  }

  /** Waits until the voters are exactly these, and all of them have fetched. */
  untilVoters(...ids: number[]): Promise<QuorumDescription> {
    return eventually(
      async () => {
        const quorum = await this.describe()
        const found = quorum.voters.map(({ id, lag }) => (lag === null ? `${id} (down)` : id))
        assert.deepEqual(found, ids)
        return quorum
      },
      { what: `the voters are ${ids.join(', ')}` },
    )
  }

  /** Changes the properties file of a node. An empty string removes a key. */
  configure(id: number, changes: Readonly<Record<string, string>>): void {
    const file = this.cluster.node(id).propertiesFile
    const kept = readFileSync(file, 'utf8')
      .split('\n')
      .filter((line) => !Object.hasOwn(changes, line.split('=')[0]!))
    const added = Object.entries(changes).flatMap(([key, value]) => (value === '' ? [] : [`${key}=${value}`]))
    writeFileSync(file, `${[...kept, ...added].join('\n')}\n`)
  }

  async kill(...ids: number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.cluster.node(id).signal('SIGKILL')))
  }

  async start(...ids: number[]): Promise<void> {
    for (const id of ids) this.cluster.node(id).launch()
    await Promise.all(ids.map((id) => this.cluster.node(id).serving(60_000)))
  }

  async loseDisk(id: number): Promise<void> {
    await this.kill(id)
    rmSync(this.cluster.dataDirectory(id), { recursive: true })
  }

  async untilLogged(id: number, text: string): Promise<void> {
    await eventually(() => this.cluster.node(id).log().includes(text), { what: `node ${id} logs "${text}"` })
  }
}

export function succeeded({ exitCode, stdout, stderr }: CommandResult): string {
  assert.equal(exitCode, 0, stderr)
  return stdout
}
