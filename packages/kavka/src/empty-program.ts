import { Command } from 'commander'
import { BUILD } from './version.ts'

/** `kavka` without its commands. */
export function emptyProgram(): Command {
  return new Command('kavka')
    .description('A Kafka-compatible event-streaming cluster')
    .version(BUILD.version)
    .showSuggestionAfterError()
    .exitOverride()
    .configureOutput({ outputError: (text, write) => write(text.replace(/^error: /, 'kavka: ')) })
}
