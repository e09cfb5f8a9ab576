/** The logger of a `Kafka` instance. By default, it writes one line of JSON per entry to the console. */
import { systemScheduler } from '@kavka/kernel'
import { logLevel } from '../types/logger.ts'
import type { logCreator, LogEntry, Logger } from '../types/logger.ts'
import { invalid, isUnset } from './arguments.ts'

type Label = Exclude<keyof typeof logLevel, 'NOTHING'>

const LEVELS: Readonly<Record<string, logLevel | undefined>> = logLevel
const CONSOLE_METHODS = { ERROR: 'error', WARN: 'warn', INFO: 'info', DEBUG: 'log' } as const

function writeToConsole({ namespace, label, log }: LogEntry): void {
  const message = namespace === '' ? log.message : `[${namespace}] ${log.message}`
  console[CONSOLE_METHODS[label as Label]](JSON.stringify({ level: label, ...log, message }))
}

/** kafkajs only compares levels, so it accepts any number. */
function levelOf(value: unknown): logLevel {
  if (isUnset(value)) return logLevel.INFO
  const level = typeof value === 'string' ? (LEVELS[value.toUpperCase()] ?? Number(value)) : Number(value)
  if (!Number.isNaN(level)) return level as logLevel
  throw invalid(`Invalid logLevel ${String(value)}: use a value of the logLevel export, such as logLevel.INFO`)
}

/** The environment variable `KAFKAJS_LOG_LEVEL` overrides the levels of the program. */
export function createLogger(
  configured?: unknown,
  creator: logCreator = () => writeToConsole,
  loggerName = 'kafkajs',
): Logger {
  const initial = levelOf(configured)
  const forced = LEVELS[process.env['KAFKAJS_LOG_LEVEL']?.toUpperCase() ?? '']
  let shared = forced ?? initial
  const write = creator(shared)

  function loggerOf(namespace: string, own: logLevel | undefined): Logger {
    const logAt = (label: Label) => (message: string, extra?: object) => {
      const level = logLevel[label]
      if (level > (own ?? shared)) return
      const log = { timestamp: new Date(systemScheduler.wallMs()).toISOString(), logger: loggerName, message, ...extra }
      write({ namespace, level, label, log })
    }
    return {
      error: logAt('ERROR'),
      warn: logAt('WARN'),
      info: logAt('INFO'),
      debug: logAt('DEBUG'),
      namespace: (name, level) => loggerOf(name, forced ?? level),
      setLogLevel: (level) => {
        if (namespace === '') shared = level
        else own = level
      },
    }
  }
  return loggerOf('', undefined)
}
