import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { kafkaClasspath, kafkaTools, loggingFlag, runTool, toolFlags } from './kafka-tools.ts'
import type { CommandResult, KafkaTool } from './kafka-tools.ts'

const SEPARATOR = '\u001F'
/** These tools call `System.exit`, which the host cannot intercept, so each run gets a JVM of its own. */
const EXITING_TOOL = /^kafka-verifiable-/

/** Runs Apache Kafka's tools in one shared JVM, so that a hundred commands take seconds instead of minutes. */
export class ToolHost {
  readonly #process: ChildProcess
  readonly #answers: AsyncIterator<string>
  readonly #flags: readonly string[]

  /** `flags` are additional JVM flags. */
  constructor(flags: readonly string[] = []) {
    this.#flags = flags
    const source = fileURLToPath(new URL('ToolHost.java', import.meta.url))
    this.#process = spawn(
      'java',
      [
        '-Xmx512m',
        '-XX:+UseSerialGC',
        '-XX:TieredStopAtLevel=1',
        loggingFlag,
        ...flags,
        '-cp',
        kafkaClasspath(),
        source,
      ],
      { stdio: ['pipe', 'pipe', 'ignore'] },
    )
    this.#answers = createInterface({ input: this.#process.stdout! })[Symbol.asyncIterator]()
  }

  async run(tool: KafkaTool, args: readonly string[], input = '', timeoutMs = 60_000): Promise<CommandResult> {
    if (EXITING_TOOL.test(tool)) return runTool(tool, args, input, timeoutMs, [...toolFlags, ...this.#flags])
    this.#process.stdin!.write(
      `${[kafkaTools[tool], String(timeoutMs), escape(input), ...args.map(escape)].join(SEPARATOR)}\n`,
    )
    const { value, done } = await this.#answers.next()
    if (done === true) throw new Error('the JVM of the tools has ended')
    const [code, stdout, stderr] = value.split(SEPARATOR)
    return { exitCode: code === 'timeout' ? null : Number(code), stdout: unescape(stdout!), stderr: unescape(stderr!) }
  }

  dispose(): void {
    this.#process.kill('SIGKILL')
  }
}

function escape(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\r', '\\r').replaceAll(SEPARATOR, '\\u')
}

function unescape(text: string): string {
  return text.replaceAll(/\\(.)/g, (_, letter: string) => ({ n: '\n', r: '\r', u: SEPARATOR })[letter] ?? letter)
}
