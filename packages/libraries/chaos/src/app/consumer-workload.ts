/** Feeds a program that consumes, restarts it as a supervisor would, and follows each record by its ID. */
import { expectedOutputs, isProcessed, maskedLosses, readSinks } from './sinks.ts'
import type { Sightings } from './sinks.ts'
import type { Moment } from './traffic.ts'
import type { Fault, Trial } from './trial.ts'
import type { AffectedRecord, Baseline, Tally, Workload } from './workload.ts'

const WAVE_RECORDS_PER_PARTITION = 5
/** Limits the rows that a fast program adds to its database. A program that outruns it also outruns a kill. */
const BACKLOG_RECORDS_MAX = 500
/** This many exits without progress are a crash loop. */
const EXITS_MAX = 5
/** How long the output of a committed record may still be in flight, in addition to the program's usual delay. */
const OUTPUT_GRACE_MS = 2_000
const SEQUENCE_DIGITS = 6

export class ConsumerWorkload implements Workload {
  readonly #trial: Trial
  readonly #input: string
  /** Random, because a database keeps the IDs of earlier runs. Digits are valid as a JSON string and as a number. */
  readonly #idPrefix: string
  readonly #ids: string[] = []
  #baseline: Baseline | null
  #sightings: Sightings = []
  /** The backlog that `saturatedAt` keeps. It only grows. */
  #backlogWaves = 1
  #processed = 0
  #progressMs = 0
  /** The exits since the last progress. */
  #exits: string[] = []

  constructor(trial: Trial, input: string, baseline: Baseline | null) {
    this.#trial = trial
    this.#input = input
    this.#baseline = baseline
    this.#idPrefix = String(20_000_000 + trial.deps.random.below(80_000_000))
  }

  async measure(): Promise<Baseline> {
    const trial = this.#trial
    await this.warmUp()
    // The output of the next wave may still be incomplete when it is measured.
    const settledIds = [...this.#ids]
    const commitsAll = await this.#awaitCommits()
    // This wave directly follows a commit, so its delay shows the whole interval of a periodic commit.
    const fedMs = trial.elapsedMs
    await this.#processWave()
    const outputDelayMs = trial.elapsedMs - fedMs
    if (commitsAll) await this.#awaitCommits()
    const commitsSome = (await this.#committedRecords()) > 0
    await this.#missing()
    this.#baseline = {
      commits: commitsAll ? 'all' : commitsSome ? 'some' : 'none',
      commitDelayMs: trial.elapsedMs - fedMs,
      outputDelayMs,
      joinsGroup: (await trial.memberCount()) > 0,
      writes: trial.traffic.ledger.writes.length > 0,
      ...expectedOutputs(settledIds, this.#sightings),
    }
    return this.#baseline
  }

  async warmUp(): Promise<void> {
    const trial = this.#trial
    trial.startProgram()
    // A consumer with auto.offset.reset=latest would skip records that precede its first fetch.
    if (!(await this.#supervisedUntil(() => this.#isFetching))) throw this.#notFetchingError()
    await this.#processWave()
    if (this.#baseline?.commits === 'all') await this.#awaitCommits()
  }

  at(moment: Moment, fault: Fault): Promise<void> {
    return this.#trial.at(moment, fault, async () => {
      await this.#supervise()
      await this.keepBusy()
    })
  }

  /** Like `at`, but with a backlog that grows until the program is never idle. */
  saturatedAt(moment: Moment, fault: Fault): Promise<void> {
    return this.#trial.at(moment, fault, async () => {
      await this.#supervise()
      const waves = Math.floor((await this.#missing()).length / this.#waveRecords)
      if (waves < this.#backlogWaves / 2 && 2 * this.#backlogWaves * this.#waveRecords <= BACKLOG_RECORDS_MAX)
        this.#backlogWaves *= 2
      if (waves < this.#backlogWaves) await this.feed(this.#backlogWaves - waves)
    })
  }

  /** Keeps a small backlog, whatever the speed of the program. */
  async keepBusy(): Promise<void> {
    if ((await this.#missing()).length < this.#waveRecords) await this.feed()
  }

  /** Feeds a wave, and returns whether the program finishes it on any partition in time. */
  async processesNewRecords(withinMs: number): Promise<boolean> {
    await this.feed()
    const lastIds = this.#ids.slice(-this.#trial.options.partitions)
    return this.#trial.until(async () => {
      const missing = await this.#missing()
      return lastIds.some((id) => !missing.includes(id))
    }, withinMs)
  }

  async hasCommittedUnprocessed(): Promise<boolean> {
    const locate = await this.#locator()
    return (await this.#missing())
      .map(locate)
      .some(({ input }) => input !== null && (input.committed ?? 0) > input.offset)
  }

  /** Writes waves of records to every partition. */
  async feed(waves = 1): Promise<void> {
    const { options } = this.#trial
    const records = Array.from({ length: waves * this.#waveRecords }, (_, index) => {
      const id = this.#idPrefix + String(this.#ids.length + 1).padStart(SEQUENCE_DIGITS, '0')
      this.#ids.push(id)
      const value = options.record.replaceAll('{id}', id)
      return { key: id, value, partition: index % options.partitions }
    })
    await this.#trial.writeInput(records)
  }

  async finish(): Promise<Tally> {
    // The program reaches this wave only after the records that it reads again, so all duplicates are visible then.
    await this.feed()
    const ending = await this.#drain()
    // A shutdown may flush buffered output, which is then not lost. It does not excuse a stall.
    if (ending === 'skipped') await this.#trial.stopProgram()
    // Offsets first: a correct program writes its output before it commits.
    const locate = await this.#locator()
    const { traffic, options } = this.#trial
    const weakWrites = traffic.ledger.writes.filter(({ isAcknowledged, acks }) => isAcknowledged && acks !== -1)
    const missingIds = await this.#missing()
    const missing = missingIds.map(locate).map((record) => ({
      ...record,
      // A write that one output kept does not explain why another output lacks the record.
      writes: record.writes.filter(({ topic }) => !this.#sightings[options.outputs.indexOf(topic)]!.has(record.id)),
    }))
    const masked = maskedLosses(this.#ids, weakWrites, options.outputs, this.#sightings).filter(
      (id) => !missingIds.includes(id),
    )
    const isSkipped = ({ id, input }: AffectedRecord): boolean =>
      input === null || input.committed === null ? this.#isOvertaken(id) : input.committed > input.offset
    const isDuplicated = (id: string): boolean =>
      this.#sightings.some((counts, sink) => (counts.get(id) ?? 0) > this.#baseline!.outputsPerId[sink]!)
    return {
      records: this.#ids.length,
      lost: [...missing.filter(isSkipped), ...masked.map((id) => ({ ...locate(id), isMasked: true }))],
      stalled: missing.filter((record) => !isSkipped(record)),
      duplicated: this.#ids.filter(isDuplicated).map(locate),
      crash: this.#exits.length > 1 ? this.#exits.at(-1)! : null,
    }
  }

  /** Whether the last record of the same partition was processed. This reveals a loss if no offset is committed. */
  #isOvertaken(id: string): boolean {
    const { partitions } = this.#trial.options
    const last = this.#ids.at((this.#ids.indexOf(id) % partitions) - partitions)!
    return this.#sightings.some((counts) => counts.has(last))
  }

  async #processWave(): Promise<void> {
    await this.feed()
    if ((await this.#drain()) !== 'processed') throw await this.#notProcessedError()
    this.#trial.note(`The program has processed ${this.#ids.length} records.`)
  }

  /** Waits until every record is processed, the program has committed past the others, or it has stalled. */
  async #drain(): Promise<'processed' | 'skipped' | 'stalled'> {
    const trial = this.#trial
    const { timeoutMs } = trial.options
    const graceMs = OUTPUT_GRACE_MS + 2 * (this.#baseline?.outputDelayMs ?? Infinity)
    let ending: 'processed' | 'skipped' | 'stalled' | null = null
    let isRestarting = !this.#isFetching
    let hasSkippedTimeouts = false
    let laggedMs = trial.elapsedMs
    this.#progressMs = trial.elapsedMs
    await trial.until(async () => {
      await this.#supervise()
      if (isRestarting && this.#isFetching) {
        // A program that resumes at the log end shows this only by committing later records.
        isRestarting = false
        await this.feed()
      }
      const missing = await this.#missing()
      if (!(await this.#hasCommittedAll())) laggedMs = trial.elapsedMs
      const idleMs = trial.elapsedMs - this.#progressMs
      if (missing.length === 0) ending = 'processed'
      else if (Math.min(idleMs, trial.elapsedMs - laggedMs) > graceMs) ending = 'skipped'
      else if (idleMs > timeoutMs || this.#exits.length >= EXITS_MAX) ending = 'stalled'
      else if (idleMs > timeoutMs / 2 && !hasSkippedTimeouts && (await trial.isRebalancing())) {
        // A rebalance that waits for an abandoned member ID ends by itself, so it is not a stall.
        hasSkippedTimeouts = true
        await trial.skipTimeouts()
        this.#progressMs = trial.elapsedMs
      }
      return ending !== null
    }, Infinity)
    return ending!
  }

  /** Exiting on an error is a correct way to handle a fault. */
  async #supervise(): Promise<void> {
    const trial = this.#trial
    const { exited } = trial.program
    if (exited !== null) {
      this.#exits.push(exited.exit!)
      if (trial.fault === null && exited.hasFailed) throw new Error(`Without faults, the program ${exited.exit}.`)
      if (trial.fault === null && this.#exits.length >= EXITS_MAX)
        throw new Error('The program exits without processing records. It must keep running in the foreground.')
      trial.note(`The program ${exited.exit}.`)
      await trial.killProgram()
    }
    if (trial.program.isStarted || this.#exits.length >= EXITS_MAX) return
    await trial.skipTimeouts()
    trial.startProgram()
  }

  #supervisedUntil(condition: () => boolean | Promise<boolean>): Promise<boolean> {
    return this.#trial.until(async () => {
      await this.#supervise()
      return condition()
    })
  }

  async #missing(): Promise<string[]> {
    this.#sightings = await readSinks(this.#trial, new RegExp(`${this.#idPrefix}\\d{${SEQUENCE_DIGITS}}`, 'g'))
    const missing = this.#ids.filter((id) => !isProcessed(id, this.#sightings, this.#baseline?.requiredSinks ?? []))
    if (this.#ids.length - missing.length > this.#processed) {
      this.#progressMs = this.#trial.elapsedMs
      this.#exits = []
    }
    this.#processed = this.#ids.length - missing.length
    return missing
  }

  get #waveRecords(): number {
    return WAVE_RECORDS_PER_PARTITION * this.#trial.options.partitions
  }

  get #isFetching(): boolean {
    return this.#trial.traffic.fetchedPartitions.size >= this.#trial.options.partitions
  }

  #awaitCommits(): Promise<boolean> {
    return this.#supervisedUntil(() => this.#hasCommittedAll())
  }

  /** Includes the lag on other topics, through which a record may pass on its way to the output. */
  async #hasCommittedAll(): Promise<boolean> {
    const committed = await this.#committedRecords()
    const groups = await this.#trial.groups()
    return committed >= this.#ids.length && groups.every(({ members, lag }) => members.length === 0 || lag === 0)
  }

  async #committedRecords(): Promise<number> {
    const { start } = this.#trial.offsets
    return [...(await this.#committedOffsets())].reduce(
      (sum, [partition, offset]) => sum + Math.max(0, offset - start[partition]!),
      0,
    )
  }

  async #committedOffsets(): Promise<Map<number, number>> {
    const committed = new Map<number, number>()
    for (const { topic, partition, offset } of (await this.#trial.groups()).flatMap(({ offsets }) => offsets))
      if (topic === this.#input) committed.set(partition, Math.max(offset, committed.get(partition) ?? 0))
    return committed
  }

  async #locator(): Promise<(id: string) => AffectedRecord> {
    const { cluster, traffic } = this.#trial
    const committed = await this.#committedOffsets()
    const inputs = new Map<string, AffectedRecord['input']>()
    for (const record of await cluster.records(this.#input)) {
      const { partition, offset } = record
      const id = Buffer.from(record.keyBytes() ?? []).toString()
      inputs.set(id, { partition, offset, committed: committed.get(partition) ?? null })
    }
    return (id) => ({
      id,
      input: inputs.get(id) ?? null,
      writes: traffic.ledger.writes.filter(({ content }) => content.includes(id)),
    })
  }

  #notFetchingError(): Error {
    const { traffic, options, timeoutText } = this.#trial
    if (!traffic.hasConnected) return this.#trial.notConnectedError()
    const { size } = traffic.fetchedPartitions
    if (size > 0)
      return new Error(
        `The program fetched only ${size} of the ${options.partitions} partitions of ${this.#input}. Pass --partitions ${size}.`,
      )
    const others = traffic.fetchedTopics.size > 0 ? ` It fetched from ${[...traffic.fetchedTopics].join(', ')}.` : ''
    return new Error(`The program did not fetch from ${this.#input} within ${timeoutText}.${others} Check --input.`)
  }

  async #notProcessedError(): Promise<Error> {
    const { traffic, options, offsets } = this.#trial
    const missing = await this.#missing()
    const sinks = [...options.outputs, ...(options.check === null ? [] : ['the output of --check'])].join(' or ')
    const others = [...traffic.writtenTopics].filter((topic) => !options.outputs.includes(topic))
    const advice =
      others.length > 0
        ? `The program wrote to ${others.join(', ')}; check --output.`
        : `The program must accept the record ${options.record} (--record) and copy its ID to the output. If it stores offsets, clear them: its database may be ahead of ${offsets.file}.`
    return new Error(
      `Without faults, ${missing.length} of ${this.#ids.length} IDs did not appear in ${sinks}. ${advice}`,
    )
  }
}
