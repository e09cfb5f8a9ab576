/** The input and output of a tool. Tests provide their own implementation. */
export interface Terminal {
  readonly out: (text: string) => void
  readonly err: (text: string) => void
  /** Writes raw bytes to standard output with backpressure. Resolves with false if the reader has closed the pipe. */
  readonly write: (bytes: Uint8Array) => Promise<boolean>
  /** Standard input. */
  readonly input: AsyncIterable<Uint8Array>
  /** True if both standard input and standard output are terminals. */
  readonly isInteractive: boolean
  /** Registers a one-time callback for Ctrl-C or a termination signal. It receives the signal's exit code. */
  readonly onInterrupt: (act: (exitCode: number) => void) => void
  /** The terminal width, if there is a terminal. */
  readonly columns: number | undefined
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly server?: ServerCommand
}

/** Starts Kavka nodes. Available if `kavka` is installed with the tools. */
export interface ServerCommand {
  /** The path of the `kavka` command, for starting a separate process. */
  readonly command: string
  /** Runs `kavka server` in this process. Resolves with the exit code when the node stops. */
  readonly run: (args: readonly string[]) => Promise<number>
}

/** A Kafka command: takes its arguments and resolves with the exit code. May throw an `Exit`. */
export type Tool = (args: readonly string[], terminal: Terminal) => Promise<number> | number

/** The Apache Kafka release that these tools match. `--version` prints it. */
export const KAFKA_VERSION = '4.3.1'

/** The release and commit, as some tools print them. */
export const KAFKA_BUILD = `${KAFKA_VERSION} (Commit:26b251a451ce941d)`

/** Thrown to exit a tool with a final message and an exit code. */
export class Exit extends Error {
  readonly code: number
  readonly stream: 'out' | 'err'

  constructor(code: number, text: string, stream: 'out' | 'err' = 'err') {
    super(text)
    this.code = code
    this.stream = stream
  }
}

/** Exits with code 1 and one line on standard error. */
export function fail(message: string): never {
  throw new Exit(1, `${message}\n`)
}
