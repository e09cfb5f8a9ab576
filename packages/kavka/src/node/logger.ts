import { writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import { backgroundScheduler, systemScheduler } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import { LogOutput } from './log-output.ts'
import { rateLimitedLogger } from './rate-limited-logger.ts'
import { readableLine } from './readable-line.ts'

type Environment = Readonly<Record<string, string | undefined>>

const levelByLog4jName = new Map([
  ['OFF', 'silent'],
  ['FATAL', 'fatal'],
  ['ERROR', 'error'],
  ['WARN', 'warn'],
  ['WARNING', 'warn'],
  ['INFO', 'info'],
  ['DEBUG', 'debug'],
  ['TRACE', 'trace'],
  ['ALL', 'trace'],
])

/**
 * Creates a pino logger on standard error, which keeps standard output free for command results. The format is text on
 * a terminal and JSON otherwise, unless KAVKA_LOG_FORMAT is `text` or `json`. The level comes from KAVKA_LOG_LEVEL or
 * KAFKA_LOG4J_ROOT_LOGLEVEL.
 */
export function createLogger(environment: Environment, output = standardErrorOutput(environment)): Logger {
  const wanted = environment['KAVKA_LOG_LEVEL'] ?? environment['KAFKA_LOG4J_ROOT_LOGLEVEL'] ?? 'INFO'
  const level = levelByLog4jName.get(wanted.toUpperCase()) ?? 'info'
  // A pending summary of suppressed log lines must not delay the process exit. The summary is flushed at exit.
  const { logger, limit } = rateLimitedLogger(level, output, backgroundScheduler)
  process.once('exit', () => {
    limit.flush()
    output.flushLast()
  })
  return logger
}

export function standardErrorOutput(environment: Environment): LogOutput {
  // Accessing `process.stderr` makes a pipe or socket non-blocking. A blocking write to a slow reader would stall the
  // node.
  Reflect.get(process, 'stderr')
  return new LogOutput(2, systemScheduler, writeSync, formatFor(environment))
}

function formatFor({ KAVKA_LOG_FORMAT, NO_COLOR }: Environment): (line: string) => string {
  const isTerminal = isatty(2)
  const isText = KAVKA_LOG_FORMAT === 'text' || (isTerminal && KAVKA_LOG_FORMAT !== 'json')
  const options = { colors: isTerminal && !NO_COLOR }
  return (line) => (isText ? readableLine(line, options) : line)
}
