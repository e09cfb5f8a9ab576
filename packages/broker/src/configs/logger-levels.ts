/**
 * This node's loggers, under Kafka's names, and their levels. `kafka-configs --entity-type broker-loggers` reads and
 * changes them.
 */
import type { Logger } from '@kavka/kernel'

/** The logger from which all others inherit their level, as named by log4j. */
export const ROOT_LOGGER = 'root'

const levelByLog4jName: ReadonlyMap<string, string> = new Map([
  ['TRACE', 'trace'],
  ['DEBUG', 'debug'],
  ['INFO', 'info'],
  ['WARN', 'warn'],
  ['ERROR', 'error'],
  ['FATAL', 'fatal'],
])

export class LoggerLevels {
  readonly #root: Logger
  readonly #children = new Map<string, Logger>()
  readonly #overridden = new Set<string>()

  constructor(root: Logger) {
    this.#root = root
  }

  /** Returns the logger with this name, creating it on first use. */
  get(name: string): Logger {
    return this.#children.getOrInsertComputed(name, () => this.#root.child({ logger: name }))
  }

  has(name: string): boolean {
    return name === ROOT_LOGGER || this.#children.has(name)
  }

  /** Returns the log4j level of each logger. */
  levels(): ReadonlyMap<string, string> {
    const levels = new Map([[ROOT_LOGGER, log4jName(this.#root.level)]])
    for (const [name, logger] of this.#children) levels.set(name, log4jName(logger.level))
    return levels
  }

  static isLevel(word: string): boolean {
    return levelByLog4jName.has(word.toUpperCase())
  }

  set(name: string, word: string): void {
    const level = levelByLog4jName.get(word.toUpperCase())!
    if (name === ROOT_LOGGER) return this.#setRoot(level)
    this.#overridden.add(name)
    this.get(name).level = level
  }

  /** Resets a logger to the root level. The root logger cannot be reset. */
  reset(name: string): void {
    this.#overridden.delete(name)
    this.get(name).level = this.#root.level
  }

  #setRoot(level: string): void {
    this.#root.level = level
    for (const [name, logger] of this.#children) if (!this.#overridden.has(name)) logger.level = level
  }
}

function log4jName(level: string): string {
  for (const [name, pinoName] of levelByLog4jName) if (pinoName === level) return name
  return 'FATAL'
}
