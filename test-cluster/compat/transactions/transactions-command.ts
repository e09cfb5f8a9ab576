import type { CommandResult } from '../../support/apache-kafka/kafka-tools.ts'

/** Runs one implementation of `kafka-transactions` with the given arguments. */
export type RunTransactions = (args: readonly string[]) => Promise<CommandResult>

type Maker = 'Apache Kafka' | 'Kavka'

/** One row of the printed table, by column name. */
export type Row = Readonly<Record<string, string>>

/** Transient errors from a broker that is dying or restarting. The command succeeds on retry. */
const transientErrors = [
  /Timed out waiting (for a node assignment|to send the call)/,
  /timed out at \d+ after \d+ attempt/,
  /disconnected/i,
  /The coordinator is (loading|not available)/,
  /not the correct coordinator/,
  /not the current leader/,
  /no leader for this topic-partition/,
  /fewer in-sync replicas than required/,
  // Apache Kafka 4.3.1 reports this if a broker dies during ListTransactions.
  /Unexpected key set: \[BrokerKey\(brokerId=OptionalInt\[\d\]\)\]/,
]

/** Each attempt can take a minute to time out. */
const ATTEMPTS_MAX = 5

/**
 * Runs `kafka-transactions` while brokers are killed. Transient errors are retried; any other error fails the check.
 */
export class TransactionsCommand {
  readonly maker: Maker
  readonly bootstrap: string
  readonly #run: RunTransactions

  constructor(maker: Maker, bootstrap: string, run: RunTransactions) {
    this.maker = maker
    this.bootstrap = bootstrap
    this.#run = run
  }

  /** True if the tool queries all brokers again when a coordinator moves during a listing. */
  get noticesMoves(): boolean {
    return this.maker === 'Kavka'
  }

  async rows(subcommand: string, options: Readonly<Record<string, string | number>> = {}): Promise<Row[]> {
    const lines = (await this.answer(subcommand, options)).split('\n').slice(0, -1)
    const [header, ...rows] = lines.map((line) => line.split('\t').map((cell) => cell.trim()))
    return rows.map((cells) => Object.fromEntries(cells.map((cell, column) => [header![column]!, cell])))
  }

  /** `isDone` recognizes an error that means that an earlier, failed attempt took effect. */
  async answer(
    subcommand: string,
    options: Readonly<Record<string, string | number>> = {},
    isDone = /^$/,
  ): Promise<string> {
    const args = [
      '--bootstrap-server',
      this.bootstrap,
      subcommand,
      ...Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]),
    ]
    for (let attempts = 1; ; attempts++) {
      const { stdout, stderr, exitCode } = await this.#run(args)
      if (exitCode === 0 || (attempts > 1 && isDone.test(stderr))) return stdout
      const mayAskAgain = attempts < ATTEMPTS_MAX && transientErrors.some((cause) => cause.test(stderr))
      if (!mayAskAgain) throw new Error(`${this.maker}: ${args.join(' ')}: exit ${exitCode}\n${stdout}\n${stderr}`)
    }
  }
}
