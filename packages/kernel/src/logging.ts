import type { Logger as PinoLogger } from 'pino'

/**
 * The logger that is passed to every I/O shell. A child logger carries Kafka's logger name
 * (`kafka.server.ReplicaManager`) in the `logger` field. Cores do not log. They return a `LogEvent`, which the shell
 * writes.
 */
export type Logger = Pick<PinoLogger, 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'child' | 'level'>

/** A state change that is relevant to operators. docs/diagnose/logs.md lists the events. */
export interface LogEvent {
  readonly level: 'info' | 'warn' | 'error'
  /** A stable name such as `isr-shrink`. Lines are rate-limited by this name: see `EventRateLimit`. */
  readonly event: string
  /** What changed, on which object, and why. */
  readonly message: string
  readonly fields: Readonly<Record<string, unknown>>
}

export function logEvent(logger: Logger, { level, event, message, fields }: LogEvent): void {
  logger[level]({ event, ...fields }, message)
}

const CLIENT_TEXT_LENGTH_MAX = 255

/** Shortens client-supplied text, such as a client ID, which may be 32 KB long. */
export function clipped(text: string): string {
  if (text.length <= CLIENT_TEXT_LENGTH_MAX) return text
  // A slice would keep the whole string in memory.
  return `${Buffer.from(text.slice(0, CLIENT_TEXT_LENGTH_MAX)).toString()}...`
}

function ignore(): void {}

/** Discards all log lines. For tests. */
export const silentLogger: Logger = {
  level: 'silent',
  trace: ignore,
  debug: ignore,
  info: ignore,
  warn: ignore,
  error: ignore,
  fatal: ignore,
  child: (() => silentLogger) as unknown as Logger['child'],
}
