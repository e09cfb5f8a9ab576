/** Runs a program that only produces, and compares what the brokers acknowledged with what they kept. */
import type { Moment } from './traffic.ts'
import type { Fault, Trial } from './trial.ts'
import type { AffectedRecord, Baseline, Tally, Workload } from './workload.ts'
import { compareWithStored, contentOf } from './write-ledger.ts'
import type { Write } from './write-ledger.ts'

/** How long a program that does not exit keeps running after it has recovered. */
const RUN_MS = 1_500
const ID_LENGTH_MAX = 60

export class ProducerWorkload implements Workload {
  readonly #trial: Trial
  /** The write that the fault hit. */
  #hit: readonly Write[] = []

  constructor(trial: Trial) {
    this.#trial = trial
  }

  async measure(): Promise<Baseline> {
    const trial = this.#trial
    const { program, traffic, options } = trial
    const hasWritten = (): boolean => traffic.ledger.writes.some(({ isAcknowledged }) => isAcknowledged)
    trial.startProgram()
    await trial.until(() => hasWritten() || program.exited !== null)
    await trial.until(() => program.exited !== null, RUN_MS)
    this.#checkExit()
    if (!traffic.hasConnected && program.exited === null) throw trial.notConnectedError()
    if (!hasWritten())
      throw new Error(
        `The program wrote no record to ${options.outputs.join(' or ') || 'any topic'}. If it consumes a topic, pass --input.`,
      )
    return {
      commits: 'none',
      commitDelayMs: 0,
      outputDelayMs: 0,
      joinsGroup: false,
      writes: true,
      outputsPerId: [],
      requiredSinks: [],
    }
  }

  /** The fault hits the first write, because a script may send only one. */
  warmUp(): Promise<void> {
    return Promise.resolve()
  }

  at(moment: Moment, fault: Fault): Promise<void> {
    this.#trial.startProgram()
    const hit: Fault = (request) => {
      this.#hit = request.writes
      return fault(request)
    }
    return this.#trial.at(moment, hit, () => this.#checkExit())
  }

  async finish(): Promise<Tally> {
    const trial = this.#trial
    const { program, traffic, cluster } = trial
    const { writes } = traffic.ledger
    const hasRecovered = await this.#awaitRecovery()
    if (program.exited !== null) trial.note(`The program ${program.exited.exit}.`)
    await trial.stopProgram()
    const tally = { records: 0, lost: [] as string[], duplicated: [] as string[] }
    for (const topic of new Set(writes.map((write) => write.topic))) {
      const stored = (await cluster.records(topic)).map(contentOf)
      const { acknowledged, lost, duplicated } = compareWithStored(
        writes.filter((one) => one.topic === topic),
        stored,
      )
      tally.records += acknowledged
      tally.lost = tally.lost.concat(lost)
      tally.duplicated = tally.duplicated.concat(duplicated)
    }
    const attempts = Map.groupBy(writes, ({ content }) => content)
    const locate = (content: string): AffectedRecord => ({
      id: Buffer.from(content.slice(0, ID_LENGTH_MAX), 'latin1').toString(),
      input: null,
      writes: attempts.get(content)!,
    })
    return {
      records: tally.records,
      lost: tally.lost.map(locate),
      duplicated: tally.duplicated.map(locate),
      stalled: hasRecovered ? [] : this.#hit.map(({ content }) => locate(content)),
      crash: null,
    }
  }

  /** A program may exit or give up a write, because it was told of the failure. It must not hang. */
  async #awaitRecovery(): Promise<boolean> {
    const trial = this.#trial
    const [hit] = this.#hit
    if (hit === undefined) return true
    const hasExited = (): boolean => trial.program.exited !== null
    const isWritten = (write: Write): boolean =>
      write.isAcknowledged &&
      (write.content === hit.content || (write.topic === hit.topic && write.partition === hit.partition))
    const hasRecovered = await trial.until(() => hasExited() || trial.traffic.ledger.writes.some(isWritten))
    await trial.until(hasExited, RUN_MS)
    return hasRecovered
  }

  #checkExit(): void {
    const { exited } = this.#trial.program
    if (exited?.hasFailed === true) throw new Error(`Without faults, the program ${exited.exit}.`)
  }
}
