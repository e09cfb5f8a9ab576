/**
 * The commands of `testdata/*.txt`. Named producers send requests to one core, and each response, record and marker is
 * printed.
 */
import { assert } from '@kavka/kernel'
import { ErrorCode, errorName } from '@kavka/protocol'
import type { ScriptCommand } from '@kavka/testkit'
import type { CoordinatorRecord, Correlation, Now, PendingAppend } from '../../runtime/coordinator-core.ts'
import type { PartitionSet, Transaction } from '../core/transaction.ts'
import { NEEDS_PRODUCER_ID, TransactionPartitionCore } from '../core/transaction-partition-core.ts'
import type { MaybeAnswer } from '../core/transaction-partition-core.ts'
import { decodeTransaction, decodeTransactionKey, transactionRecord } from '../core/transaction-records.ts'
import type { ProducerIdResult, TransactionEnding } from '../transaction-coordinator-api.ts'

interface Producer {
  producerId: number
  producerEpoch: number
}

const NEW_PRODUCER: Producer = { producerId: -1, producerEpoch: -1 }

export class TransactionScript {
  #core = this.#newCore()
  readonly #log: CoordinatorRecord[] = []
  #held: PendingAppend[] = []
  #holds = false
  readonly #endings: TransactionEnding[] = []
  readonly #producers = new Map<string, Producer>()
  readonly #callers = new Map<number, (body: never) => string>()
  #said: string[] = []
  #nowMs = 0
  /** The skew of the wall clock. */
  #skewMs = 0
  #nextProducerId = 1000

  run(command: ScriptCommand): string {
    this.#execute(command)
    const said = this.#said
    this.#said = []
    return said.join('\n') || 'ok'
  }

  #execute(command: ScriptCommand): void {
    const [name = 'p'] = command.positional
    const transactionalId = command.option('id') ?? 't'
    const producer = { ...(this.#producers.get(name) ?? NEW_PRODUCER), transactionalId }
    const clientVersion = command.number('version', 2)
    switch (command.name) {
      case 'init': {
        const resumes =
          command.option('resumes') === 'yes'
            ? { producerId: producer.producerId, producerEpoch: producer.producerEpoch }
            : null
        const input = { transactionalId, transactionTimeoutMs: command.number('timeout', 60_000), resumes }
        this.#callForProducer(name, 'init', (correlation, newId) =>
          this.#core.initProducer(correlation, input, newId, this.#now),
        )
        return
      }
      case 'add': {
        const input = {
          ...producer,
          partitions: partitionsOf(command.options.get('partitions') ?? ['a-0']),
          clientVersion,
        }
        this.#core.addPartitions(
          this.#call<number>((code) => `${name} <- add ${errorName(code)}`),
          input,
          this.#now,
        )
        break
      }
      case 'verify':
        this.#said.push(
          errorName(
            this.#core.verifyPartition(producer, command.option('topic') ?? 'a', command.number('partition', 0)),
          ),
        )
        break
      case 'commit':
      case 'abort': {
        const input = { ...producer, outcome: command.name, clientVersion } as const
        this.#callForProducer(name, command.name, (correlation, newId) =>
          this.#core.endTransaction(correlation, input, newId, this.#now),
        )
        return
      }
      case 'epoch':
        this.#producers.set(name, {
          producerId: command.number('producer', producer.producerId),
          producerEpoch: command.number('is'),
        })
        break
      case 'known':
        this.#know(name, transactionalId, command.number('epoch'))
        break
      case 'markers':
        for (const ending of this.#endings.splice(0)) this.#core.markersWritten(ending, this.#now)
        break
      case 'appends':
        this.#holds = name === 'hold'
        if (!this.#holds) this.#tell((append) => this.#commit(append))
        break
      case 'fail':
        this.#tell((append) => append.failed(ErrorCode[name as keyof typeof ErrorCode], this.#now))
        break
      case 'advance':
        this.#advance(command.number('ms'))
        break
      case 'clock':
        this.#skewMs += command.number('jumps')
        break
      case 'failover':
        this.#failover()
        break
      case 'show':
        this.#said.push(...Array.from(this.#core.transactions(), describe))
        break
      default:
        throw new Error(`unknown command ${command.name}`)
    }
    this.#drain()
  }

  /** Seeds the log with a transactional ID whose producer has reached the given epoch. */
  #know(name: string, transactionalId: string, producerEpoch: number): void {
    const producer = { producerId: 1, producerEpoch }
    this.#producers.set(name, producer)
    const record = transactionRecord(
      {
        transactionalId,
        ...producer,
        state: 'Empty',
        previousProducerId: 1,
        lastProducerEpoch: -1,
        nextProducerId: -1,
        timeoutMs: 60_000,
        partitions: new Map(),
        topicIds: new Map(),
        startedWallMs: -1,
        updatedWallMs: this.#now.wallMs,
        clientVersion: 2,
      },
      2,
    )
    this.#log.push(record)
    this.#core.replay({ offset: 0, producerId: -1, ...record })
  }

  get #now(): Now {
    return { monotonicMs: this.#nowMs, wallMs: 10_000_000 + this.#skewMs + this.#nowMs }
  }

  #newCore(): TransactionPartitionCore {
    return new TransactionPartitionCore(
      { idExpirationMs: 7 * 86_400_000, transactionVersion: () => 2, isCurrent: () => true },
      {
        markersNeeded: (ending) => {
          this.#endings.push(ending)
          this.#said.push(
            `markers ${ending.outcome} ${ending.producerId}/${ending.producerEpoch} to ${textOf(ending.partitions)}`,
          )
        },
      },
    )
  }

  /**
   * The producer adopts the ID and epoch of the response. The call is repeated with a new producer ID if it needs one.
   */
  #callForProducer(
    name: string,
    call: string,
    ask: (correlation: Correlation<MaybeAnswer<ProducerIdResult>>, newProducerId: number | null) => void,
  ): void {
    const answered = (body: MaybeAnswer<ProducerIdResult>): string => {
      if (body === NEEDS_PRODUCER_ID) {
        ask(this.#call(answered), this.#nextProducerId++)
        return `${name} needs a producer id`
      }
      if (body.errorCode === ErrorCode.NONE) this.#producers.set(name, body)
      return `${name} <- ${call} ${body.errorCode === ErrorCode.NONE ? `${body.producerId}/${body.producerEpoch}` : errorName(body.errorCode)}`
    }
    ask(this.#call(answered), null)
    this.#drain()
  }

  #call<Answer>(answered: (body: Answer) => string): Correlation<Answer> {
    const correlation = this.#callers.size
    this.#callers.set(correlation, answered as (body: never) => string)
    return correlation as Correlation<Answer>
  }

  #drain(): void {
    for (let effects = this.#core.takeEffects(); effects.length > 0; effects = this.#core.takeEffects()) {
      for (const effect of effects) {
        if (effect.kind === 'reply') this.#said.push(this.#callers.get(effect.correlation)!(effect.body as never))
        else if (effect.kind === 'append') this.#append(effect.append)
      }
    }
  }

  #append(append: PendingAppend): void {
    assert(append.payload.kind === 'records', 'this coordinator writes records only')
    for (const { key, value } of append.payload.records) {
      const id = decodeTransactionKey(key)!
      this.#said.push(`record ${value === null ? `${id} is forgotten` : describe(decodeTransaction(id, value))}`)
    }
    this.#held.push(append)
    if (!this.#holds) this.#tell((one) => this.#commit(one))
  }

  #commit(append: PendingAppend): void {
    if (append.payload.kind === 'records') this.#log.push(...append.payload.records)
    append.committed(this.#now, 0)
  }

  #tell(outcome: (append: PendingAppend) => void): void {
    const held = this.#held
    this.#held = []
    for (const append of held) outcome(append)
    this.#drain()
  }

  #advance(durationMs: number): void {
    const endMs = this.#nowMs + durationMs
    for (let next = this.#core.nextDeadlineMs(); next !== null && next <= endMs; next = this.#core.nextDeadlineMs()) {
      this.#nowMs = Math.max(this.#nowMs, next)
      this.#core.expire(this.#now)
      this.#drain()
    }
    this.#nowMs = endMs
  }

  /** Simulates a failover that loses the held appends. */
  #failover(): void {
    this.#held = []
    this.#endings.length = 0
    this.#core = this.#newCore()
    this.#log.forEach((record, offset) => this.#core.replay({ offset, producerId: -1, ...record }))
    this.#core.loaded(this.#now)
  }
}

function partitionsOf(names: readonly string[]): PartitionSet {
  const partitions = new Map<string, Set<number>>()
  for (const name of names) {
    const at = name.lastIndexOf('-')
    const topic = name.slice(0, at)
    partitions.getOrInsertComputed(topic, () => new Set()).add(Number(name.slice(at + 1)))
  }
  return partitions
}

function textOf(partitions: PartitionSet): string {
  return (
    Array.from(partitions, ([topic, indexes]) => [...indexes].map((index) => `${topic}-${index}`))
      .flat()
      .join(' ') || 'nowhere'
  )
}

function describe({
  transactionalId,
  state,
  producerId,
  producerEpoch,
  nextProducerId,
  partitions,
}: Transaction): string {
  const next = nextProducerId < 0 ? '' : ` then ${nextProducerId}/0`
  return `${transactionalId} ${state} ${producerId}/${producerEpoch}${next}${partitions.size === 0 ? '' : ` ${textOf(partitions)}`}`
}
