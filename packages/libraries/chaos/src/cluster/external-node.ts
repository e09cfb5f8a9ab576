import type { BrokerConnection, BrokerView } from '@kavka/client'
import type { NodeAction, NodeControl, Undo } from '../deployments/deployment.ts'
import { retried, untilNone } from '../waiting.ts'
import type { ChaosNode } from './chaos-cluster.ts'
import type { ClusterAccess } from './cluster-access.ts'

/** A command may only send a signal, after which the node still does a controlled shutdown. */
const EFFECT_MS_MAX = 30_000
const RESPONSE_MS_MAX = 2000

/** A node of a deployed cluster. It verifies each fault from a client's side, and remembers how to undo it. */
export class ExternalNode implements ChaosNode {
  readonly nodeId: number
  readonly restartsItself: boolean
  readonly #broker: BrokerView
  readonly #control: NodeControl
  readonly #access: ClusterAccess
  #undo: { readonly action: Undo; readonly command: string | null } | null = null
  /** Actions run in order, so that a resume on Ctrl-C cannot overtake its pause. */
  #lastAction: Promise<void> = Promise.resolve()
  #wasDown = false

  constructor(broker: BrokerView, control: NodeControl, access: ClusterAccess) {
    this.nodeId = broker.nodeId
    this.restartsItself = control.restartsItself
    this.#broker = broker
    this.#control = control
    this.#access = access
  }

  get isRunning(): boolean {
    return this.#undo?.action !== 'start'
  }

  get isPaused(): boolean {
    return this.#undo?.action === 'resume'
  }

  get undoCommand(): string | null {
    return this.#undo?.command ?? null
  }

  kill(): Promise<void> {
    return this.#takeDown('kill', 'start')
  }

  terminate(): Promise<void> {
    return this.#takeDown('stop', 'start')
  }

  pause(): Promise<void> {
    return this.#takeDown('pause', 'resume')
  }

  /** Undoes the last fault, whichever it was. */
  start(): Promise<void> {
    return this.#inOrder(async () => {
      if (this.#undo !== null) await this.#control.run(this.#undo.action)
      this.#undo = null
    })
  }

  /** Unlike a start, a resume is safe to repeat. */
  resume(): Promise<void> {
    return retried(
      () => this.start(),
      () => true,
    )
  }

  /** A start command can succeed without effect, for example while the old process is still shutting down. */
  async restore(): Promise<void> {
    if (!this.#wasDown) return
    await (this.isPaused ? this.resume() : this.start())
    await this.#open()
  }

  /**
   * A command without effect must not lead to a pass. A connection that was opened before the command shows the effect
   * even if a supervisor restarts the node at once.
   */
  async #takeDown(action: NodeAction, undo: Undo): Promise<void> {
    await this.#access.monitor.refresh()
    const witness = await this.#open()
    // A command that fails may still have stopped the node.
    this.#undo = { action: undo, command: this.#control.manualCommand(undo) }
    this.#wasDown = true
    await this.#inOrder(() => this.#control.run(action))
    const [problem] = await untilNone(
      () =>
        witness.request('Metadata', { topics: [] }, { timeoutMs: RESPONSE_MS_MAX }).then(
          () => [`Node ${this.nodeId} still responds ${EFFECT_MS_MAX / 1000} s after ${this.#control.label(action)}`],
          () => [],
        ),
      { withinMs: EFFECT_MS_MAX, everyMs: 200 },
    )
    witness.close()
    if (problem !== undefined) throw new Error(problem)
  }

  #open(): Promise<BrokerConnection> {
    return retried(() => this.#access.open(this.#access.monitor.cluster.broker(this.nodeId) ?? this.#broker))
  }

  #inOrder(action: () => Promise<void>): Promise<void> {
    this.#lastAction = this.#lastAction.then(action, action)
    return this.#lastAction
  }
}
