/** The registry's storage, as every node sees it: consistent reads, and writes that reach the topic's leader. */
import { every, failure, inSlices, success } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import type { Schema, Steps } from '@kavka/schemas'
import type { Command, CommandName } from '../decisions/command.ts'
import { decide } from '../decisions/decide.ts'
import type { RegistryNode, RegistryOptions } from '../registry-node.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from '../state/errors.ts'
import type { Contents, Outcome } from '../state/queries.ts'
import type { StoredVersion } from '../state/registry-state.ts'
import { IdReservation } from './id-reservation.ts'
import { LeaderClient, unavailable } from './leader-client.ts'
import type { LeaderReply, LeaderRequest, Written } from './leader-client.ts'
import { LeaderService } from './leader-service.ts'
import { LogFollower } from './log-follower.ts'
import { TopicKeeper } from './topic-keeper.ts'

const WRITE_TIMEOUT_MS = 15_000
const REPLY_MARGIN_MS = 1_000
const TICK_MS = 1_000
/** How long a request that this node's memory can satisfy waits for an unavailable leader. */
const FALLBACK_MS = 1_000

export class SchemaStore {
  readonly follower: LogFollower
  readonly #options: RegistryOptions
  readonly #node: RegistryNode
  readonly #leaderClient: LeaderClient
  readonly #leader: LeaderService
  readonly #keeper: TopicKeeper
  readonly #timer: TimerHandle

  constructor(options: RegistryOptions, node: RegistryNode) {
    this.#options = options
    this.#node = node
    this.#leaderClient = new LeaderClient(options, node, (request) => this.#leader.serve(request))
    this.follower = new LogFollower(options, node, this.#leaderClient)
    const reservation = new IdReservation(options, node, this.follower)
    this.#leader = new LeaderService(options, node, this.follower, reservation)
    this.#keeper = new TopicKeeper(options, node, this.follower)
    this.#timer = every(node.scheduler, TICK_MS, () => {
      this.follower.refresh()
      void this.#keeper.keepMinIsr()
      void reservation.keepCurrent()
    })
  }

  /** The query sees every write that was acknowledged before the call. */
  async read<Value>(query: (contents: Contents) => Outcome<Value>): Promise<RegistryResult<Value>> {
    const caughtUp = await this.follower.catchUp()
    return caughtUp.ok ? this.#evaluate(query) : caughtUp
  }

  /**
   * Like `read`, but an outage does not hide what this node already knows. Serializers depend on these queries, and an
   * ID never changes its meaning, so the only possible staleness is a missed deletion.
   */
  async readKnown<Value>(
    query: (contents: Contents) => Outcome<Value>,
    isKnown: (value: Value) => boolean = () => true,
  ): Promise<RegistryResult<Value>> {
    const catchingUp = this.follower.catchUp()
    const early = await new Promise<RegistryResult<void> | null>((resolve, reject) => {
      const timer = this.#node.scheduler.after(FALLBACK_MS, () => resolve(null))
      catchingUp.finally(() => timer.cancel()).then(resolve, reject)
    })
    const result = await this.#evaluate(query)
    if (early?.ok === true || (result.ok && isKnown(result.value))) return result
    const caughtUp = await catchingUp
    return caughtUp.ok ? this.#evaluate(query) : caughtUp
  }

  /** Runs work on a schema in time slices. */
  run<Value>(steps: Steps<Value>): Promise<Value> {
    return inSlices(this.#node.scheduler, steps)
  }

  parse(stored: StoredVersion): Promise<RegistryResult<Schema>> {
    return this.run(this.follower.current.parsed.stored(stored))
  }

  async write<Name extends CommandName>(command: Command<Name>): Promise<RegistryResult<Written<Name>>> {
    const deadlineMs = this.#node.scheduler.monotonicMs() + WRITE_TIMEOUT_MS
    const isRegistration = command.name === 'register'
    // Most registrations repeat an existing version. They need no writer, and an invalid request creates no topic.
    const decision = await this.readKnown(
      (contents) => decide(contents, command),
      ({ changes }) => isRegistration && changes.length === 0,
    )
    if (!decision.ok) return decision
    if (decision.value.changes.length === 0) return success({ result: decision.value.result, hasChanged: false })
    if (this.#options.isReadOnly)
      return rejected(
        'NOT_PERMITTED',
        'The schema registry is read-only (kavka.schema.registry.read.only or kavka.console.read.only)',
      )
    for (let mayBeApplied = false; ;) {
      const reply = await this.#attempt(command, deadlineMs)
      if (reply.ok) return reply.value as RegistryResult<Written<Name>>
      const { code, message } = reply.error
      mayBeApplied ||= reply.error.mayBeApplied
      // Only a registration can be repeated safely. A second delete of `latest` would delete another version.
      if ((mayBeApplied && !isRegistration) || !(await this.#leaderClient.pause(deadlineMs)).ok)
        return failure({ code, message: mayBeApplied ? `${message}. The change may have been applied` : message })
    }
  }

  /** Serves the `LeaderClient` of another node. */
  async answerPeer(payload: Buffer): Promise<Buffer> {
    const reply = await this.#leader.serve(JSON.parse(payload.toString()) as LeaderRequest)
    return Buffer.from(JSON.stringify(reply))
  }

  close(): void {
    this.#timer.cancel()
    this.#leaderClient.close()
  }

  /** Records can be applied between the slices of a query. The writer notices that, because its append then fails. */
  #evaluate<Value>(
    query: (contents: Contents) => Outcome<Value>,
  ): RegistryResult<Value> | Promise<RegistryResult<Value>> {
    const outcome = query(this.follower.current)
    return 'ok' in outcome ? outcome : this.run(outcome)
  }

  async #attempt(command: Command, deadlineMs: number): Promise<LeaderReply<RegistryResult<Written>>> {
    if (this.#node.topic() === null) {
      const created = await this.#keeper.create()
      if (!created.ok) return created
      if (!created.value.ok) return success(created.value)
    }
    const topic = this.#node.topic()
    if (topic === null) return unavailable('NO_LEADER', `Topic ${this.#options.topic} is being created`)
    const timeoutMs = Math.max(0, Math.ceil(deadlineMs - this.#node.scheduler.monotonicMs()))
    return this.#leaderClient.call(topic, { kind: 'write', command, timeoutMs }, timeoutMs + REPLY_MARGIN_MS)
  }
}
