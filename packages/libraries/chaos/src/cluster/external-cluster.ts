import { addressText } from '@kavka/client'
import type { BrokerView, ClientProperties } from '@kavka/client'
import { groupedByHost } from '@kavka/operations'
import { errorText } from '../error-text.ts'
import { untilNone } from '../waiting.ts'
import type { ChaosCluster, ChaosNode } from './chaos-cluster.ts'
import { ClusterAccess } from './cluster-access.ts'
import { commandFor, runCommand } from './shell-command.ts'

type Action = 'start' | 'stop' | 'kill' | 'pause' | 'resume'

/** Shell commands with the placeholders `{node}` and `{host}`. `kill` falls back to `stop`. */
export type NodeCommands = { readonly [Name in Action as `${Name}Command`]?: string | null }

/** A command may only send a signal, after which the node still does a controlled shutdown. */
const EFFECT_MS_MAX = 30_000
const RESPONSE_MS_MAX = 2000

/** A deployed cluster that is controlled only through the user's commands. */
export class ExternalCluster implements ChaosCluster {
  readonly isManaged = false
  readonly clientProperties: ClientProperties
  readonly nodes: readonly ExternalNode[]
  readonly #access: ClusterAccess
  readonly #hosts: readonly (readonly number[])[]

  private constructor(access: ClusterAccess, commands: NodeCommands) {
    const { cluster } = access.admin
    this.#access = access
    // Clients also start while the node at the user's bootstrap address is down.
    this.clientProperties = { ...access.properties, 'bootstrap.servers': cluster.brokers.map(addressText).join(',') }
    this.#hosts = groupedByHost(cluster.brokers.map(({ nodeId, host }) => ({ id: nodeId, host })))
    this.nodes = this.#hosts.map(([id]) => new ExternalNode(cluster.broker(id!)!, commands, access))
  }

  static async connect(properties: ClientProperties, commands: NodeCommands): Promise<ExternalCluster> {
    const access = new ClusterAccess(properties)
    try {
      await access.admin.refresh()
      const cluster = new ExternalCluster(access, commands)
      for (const action of ['stop', 'kill', 'pause'] as const) {
        const template = commands[`${action}Command`]
        if (!template?.includes('{host}')) continue
        const distinct = new Set(
          cluster.nodes.map(({ nodeId }) => commandFor(template, access.admin.cluster.broker(nodeId)!)),
        )
        if (distinct.size < cluster.nodes.length)
          throw new Error(`Several nodes advertise the same host, so --${action}-command must contain {node}`)
      }
      return cluster
    } catch (error) {
      access.close()
      throw error
    }
  }

  nodeOf(brokerId: number): number {
    return this.#hosts.find((ids) => ids.includes(brokerId))?.[0] ?? brokerId
  }

  problems(): readonly string[] {
    return []
  }

  /** The commands that bring back the nodes that are down now. */
  pendingCommands(): string[] {
    return this.nodes.flatMap(({ undoCommand }) => undoCommand ?? [])
  }

  async restore(): Promise<string[]> {
    const failures: string[] = []
    for (const node of this.nodes)
      await node
        .restore()
        .catch((error: unknown) => failures.push(`Node ${node.nodeId} may still be down. ${errorText(error)}`))
    return failures
  }

  async dispose(): Promise<void> {
    this.#access.close()
  }
}

class ExternalNode implements ChaosNode {
  readonly nodeId: number
  readonly #broker: BrokerView
  readonly #commands: NodeCommands
  readonly #access: ClusterAccess
  #undo: { readonly action: Action; readonly command: string } | null = null
  #wasDown = false

  constructor(broker: BrokerView, commands: NodeCommands, access: ClusterAccess) {
    this.nodeId = broker.nodeId
    this.#broker = broker
    this.#commands = commands
    this.#access = access
  }

  get isRunning(): boolean {
    return this.#undo?.action !== 'start'
  }

  get undoCommand(): string | null {
    return this.#undo?.command ?? null
  }

  kill(): Promise<void> {
    return this.#takeDown(this.#commands.killCommand ? 'kill' : 'stop', 'start')
  }

  terminate(): Promise<void> {
    return this.#takeDown('stop', 'start')
  }

  pause(): Promise<void> {
    return this.#takeDown('pause', 'resume')
  }

  /** Undoes the last fault, whichever it was. */
  async start(): Promise<void> {
    if (this.#undo !== null)
      await runCommand(this.#undo.command, `--${this.#undo.action}-command of node ${this.nodeId}`)
    this.#undo = null
  }

  /** A start command can succeed without effect, for example while the old process is still shutting down. */
  async restore(): Promise<void> {
    if (!this.#wasDown) return
    await this.start()
    const reach = (): Promise<string[]> =>
      this.#access.open(this.#broker).then(
        () => [],
        (error: unknown) => [errorText(error)],
      )
    const [problem] = await untilNone(reach, { withinMs: EFFECT_MS_MAX, everyMs: 200 })
    if (problem !== undefined) throw new Error(problem)
  }

  resume(): Promise<void> {
    return this.start()
  }

  /**
   * A command without effect must not lead to a pass. A connection that was opened before the command shows the effect
   * even if a supervisor restarts the node at once.
   */
  async #takeDown(action: Action, undo: Action): Promise<void> {
    const command = this.#command(action)
    const { admin } = this.#access
    await admin.refresh()
    const witness = await this.#access.open(admin.cluster.broker(this.nodeId) ?? this.#broker)
    // A command that fails may still have stopped the node.
    this.#undo = { action: undo, command: this.#command(undo) }
    this.#wasDown = true
    await runCommand(command, `--${action}-command of node ${this.nodeId}`)
    const [problem] = await untilNone(
      () =>
        witness.request('Metadata', { topics: [] }, { timeoutMs: RESPONSE_MS_MAX }).then(
          () => [`Node ${this.nodeId} still responds ${EFFECT_MS_MAX / 1000} s after its --${action}-command`],
          () => [],
        ),
      { withinMs: EFFECT_MS_MAX, everyMs: 200 },
    )
    witness.close()
    if (problem !== undefined) throw new Error(problem)
  }

  #command(action: Action): string {
    const template = this.#commands[`${action}Command`]
    if (!template) throw new Error(`This fault requires --${action}-command`)
    return commandFor(template, this.#broker)
  }
}
