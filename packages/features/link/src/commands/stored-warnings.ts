/**
 * A command that cannot be undone destroys the evidence for its warnings, and its response can be lost with the runner.
 * It therefore stores them before its changes, and a repeated command reports them.
 */
import type { LedgerValues } from '@kavka/controller'
import type { LinkRecord, Uuid } from '@kavka/protocol'
import { attempt, chunksOf } from '../attempts.ts'
import { Ledger } from '../sync/ledger.ts'
import type { Command } from './command.ts'

export interface Origin {
  readonly commandId: Uuid
  readonly action: string
  readonly timeMs: number
  /** One of the topics of a failover. */
  readonly topicId?: Uuid | undefined
  /** The topic of a `resolve` that changes only one. A `recopy` replaces its ID. */
  readonly topic?: string | undefined
  /** The choice of a `resolve`. */
  readonly choice?: string | undefined
}

/** A warning can name more groups than one metadata record holds. */
interface Part extends Origin {
  readonly warning: number
  readonly start: number
  readonly text: string
}

const PART_LENGTH = 1_000
const PARTS_PER_REQUEST = 100

/** Use one instance for one attempt. */
export class StoredWarnings {
  readonly origin: Origin
  readonly #ledger: Ledger<'warning'>
  readonly #isDryRun: boolean
  readonly #earlier: readonly Part[]
  #stored = new Map<string, Part[]>()
  #count = 0

  constructor(
    { ports, request: { commandId, action, validateOnly } }: Command,
    link: LinkRecord,
    subject: Pick<Origin, 'topicId' | 'topic' | 'choice'> = {},
  ) {
    this.origin = { commandId, action, timeMs: Math.floor(ports.calendar.wallMs()), ...subject }
    this.#ledger = new Ledger(ports, link, 'warning')
    this.#isDryRun = validateOnly
    this.#earlier = this.#ledger.entries.map(partIn)
  }

  /** Whether an earlier attempt of this command has passed its checks, and left a warning. */
  get hasEarlierAttempt(): boolean {
    return this.#earlier.some(({ commandId }) => commandId === this.origin.commandId)
  }

  /** Replaces what this attempt has stored. */
  async store(warnings: readonly string[]): Promise<void> {
    if (this.#isDryRun) return
    const wanted = new Map(warnings.map((text) => [text, this.#stored.get(text) ?? this.#split(text)]))
    const added = [...wanted].flatMap(([text, parts]) => (this.#stored.has(text) ? [] : parts))
    const removed = [...this.#stored].flatMap(([text, parts]) => (wanted.has(text) ? [] : parts))
    for (const chunk of chunksOf(added, PARTS_PER_REQUEST)) await this.#ledger.add(chunk.map(entryOf))
    for (const chunk of chunksOf(removed, PARTS_PER_REQUEST)) await this.#ledger.remove(chunk.map(entryOf))
    this.#stored = wanted
  }

  /** For the final warnings. The changes are made by then, so a failed write must not fail the command. */
  async update(warnings: readonly string[]): Promise<void> {
    await attempt(() => this.store(warnings))
  }

  /** Appends the other warnings of this command's earlier attempts, and of the commands that it repeats. */
  withEarlier(warnings: readonly string[], isRepeated?: (origin: Origin) => boolean): string[] {
    const parts = this.#earlier
      .filter((part) => part.commandId === this.origin.commandId || isRepeated?.(part) === true)
      .toSorted((one, other) => one.timeMs - other.timeMs || one.warning - other.warning || one.start - other.start)
    const byWarning = Map.groupBy(parts, ({ commandId, timeMs, warning }) => `${commandId} ${timeMs} ${warning}`)
    const earlier = new Set(Array.from(byWarning.values(), (ofOne) => ofOne.map(({ text }) => text).join('')))
    for (const text of warnings) earlier.delete(text)
    return [...warnings, ...Array.from(earlier, (text) => `From an earlier attempt: ${text}`)]
  }

  #split(text: string): Part[] {
    const warning = this.#count++
    const parts: Part[] = []
    for (let start = 0; start < text.length; start += PART_LENGTH)
      parts.push({ ...this.origin, warning, start, text: text.slice(start, start + PART_LENGTH) })
    return parts
  }
}

function entryOf(part: Part): LedgerValues['warning'] {
  return { ...part, topicId: part.topicId ?? null, topic: part.topic ?? null, choice: part.choice ?? null }
}

function partIn({ topicId, topic, choice, ...entry }: LedgerValues['warning']): Part {
  return {
    ...entry,
    topicId: (topicId as Uuid | null) ?? undefined,
    topic: topic ?? undefined,
    choice: choice ?? undefined,
  }
}
