import { ErrorCode } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { ScriptCommand } from '@kavka/testkit'
import type { GroupOperation, GroupRequest } from '../core/operation.ts'
import { CoreHarness } from './core-harness.ts'
import { imageWith, topicIdOf } from './topics-image.ts'

type Commands = Readonly<Record<string, (command: ScriptCommand) => string>>

export interface ScriptRecord {
  readonly key: Buffer
  readonly value: Buffer | null
}

/**
 * The base of the test scripts for all protocols. Named clients send requests to one core, and each response and record
 * is printed. This class implements the commands for time, log and topics. Subclasses add their own `commands`.
 */
export abstract class CoreScript {
  protected harness = new CoreHarness()
  readonly #callers = new Map<number, { readonly name: string; readonly call: string }>()
  #offset = 0
  #topics: Readonly<Record<string, number>> = {}

  protected abstract readonly commands: Commands
  /** `name` is the client that receives the response. */
  protected abstract renderAnswer(name: string, call: string, body: unknown): string
  protected abstract renderRecord(record: ScriptRecord): string

  readonly #shared: Commands = {
    options: ({ options }) => {
      this.harness = new CoreHarness(
        Object.fromEntries(
          Array.from(options, ([name, [value]]) => [name, isNaN(Number(value)) ? value : Number(value)]),
        ),
      )
      return ''
    },
    topics: ({ options }) => this.changeTopics(numbersOf(options)),
    advance: (command) => {
      this.harness.advance(command.number('ms'))
      return ''
    },
    appends: ({ positional }) => {
      this.harness.appends = positional[0] === 'hold' ? 'hold' : 'commit'
      if (this.harness.appends === 'commit') this.harness.commit()
      return ''
    },
    fail: ({ positional }) => {
      this.harness.fail(ErrorCode[positional[0] as keyof typeof ErrorCode])
      return ''
    },
    timeout: () => {
      this.harness.timeOut()
      return ''
    },
    failover: ({ positional }) => {
      this.harness.isRestored = positional[0] === 'restored'
      this.harness.failover(positional[0] === 'kept' ? 'kept' : 'lost')
      return ''
    },
  }

  get observed(): Pick<CoreHarness, 'events' | 'rebalances'> {
    return this.harness
  }

  run(command: ScriptCommand): string {
    const execute = this.commands[command.name] ?? this.#shared[command.name]
    if (execute === undefined) throw new Error(`unknown command ${command.name}`)
    const said = execute(command)
    const news = this.harness.takeNews().map((item) => {
      if (item.kind === 'append') return this.renderRecord(item)
      const { name, call } = this.#callers.get(item.correlation)!
      return this.renderAnswer(name, call, item.body)
    })
    return [...(said === '' ? [] : [said]), ...news].join('\n') || 'ok'
  }

  /** Sends a request as the client named by the command's first argument. */
  protected ask<Request extends GroupRequest, Answer>(
    command: ScriptCommand,
    call: string,
    operation: GroupOperation<Request, Answer>,
    request: Request,
    name = command.positional[0] ?? 'admin',
  ): string {
    const correlation = this.harness.run(operation, request, {
      apiVersion: command.number('version', 9),
      clientId: name,
    })
    this.#callers.set(correlation, { name, call })
    return this.harness.answers.has(correlation) ? '' : `${name} waits`
  }

  /** Replaces the set of topics and their partition counts. */
  protected changeTopics(next: Readonly<Record<string, number>>): string {
    const before = this.#topics
    this.#topics = next
    this.harness.image = imageWith(next, ++this.#offset)
    const changed = [...Object.keys(next), ...Object.keys(before)].filter((name) => next[name] !== before[name])
    const gone = Object.keys(before).filter((name) => next[name] === undefined)
    this.harness.core.topicsChanged(new Set(changed), this.harness.now, new Set(gone.map(topicIdOf)))
    this.harness.drain()
    return ''
  }
}

export function numbersOf(options: ScriptCommand['options']): Record<string, number> {
  return Object.fromEntries(Array.from(options, ([name, [value]]) => [name, Number(value)]))
}

export function shownPartitions(partitions: Iterable<readonly [Uuid, Iterable<number>]>): string {
  return Array.from(partitions, ([topicId, numbers]) => `${nameOf(topicId)}:${[...numbers].join('+')}`).join(' ')
}

export function shownNames(
  partitions: readonly { readonly topicName: string; readonly partitions: readonly number[] }[],
): string {
  return partitions.map(({ topicName, partitions: numbers }) => `${topicName}:${numbers.join('+')}`).join(' ')
}

function nameOf(topicId: Uuid): string {
  return Buffer.from(topicId, 'base64url').toString().replace(/\.+$/, '')
}

interface Change {
  readonly kind: string
  readonly memberId?: string
  readonly regularExpression?: string
  readonly value: unknown
}

/** A change that is not a tombstone. */
export type Stored<Changed> = Changed extends unknown ? Changed & { readonly value: object } : never

/** `describe` formats the record's value. */
export function shownChange<Changed extends Change>(
  change: Changed,
  describe: (change: Stored<Changed>) => string,
): string {
  const what = [change.kind, change.memberId, change.regularExpression].filter((word) => word !== undefined).join(' ')
  return `append ${what} ${change.value === null ? 'tombstone' : describe(change as Stored<Changed>)}`.trimEnd()
}
