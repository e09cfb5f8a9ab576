/** The course and the events that the verifiable tools have in common. */
import type { Consumer, ShareConsumer } from '@kavka/client'
import type { ConsumerRecord } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { CountedRun } from '../../counted-run.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { log } from '../../log-line.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import type { Terminal } from '../../tool.ts'

/** Prints a JSON event line in the format that Kafka's system tests parse. */
export function printEvent(terminal: Terminal, name: string, fields: object = {}): void {
  terminal.out(`${JSON.stringify({ timestamp: systemScheduler.wallMs(), name, ...fields })}\n`)
}

export function printRecord(terminal: Terminal, { key, value, topic, partition, offset }: ConsumerRecord): void {
  const texts = { key: key?.toString() ?? null, value: value?.toString() ?? null }
  printEvent(terminal, 'record_data', { ...texts, topic, partition, offset })
}

/** The last fields of an event that reports a commit or an acknowledgment. */
export function outcomeOf(error: unknown): object {
  return error === null ? { success: true } : { error: messageOf(error), success: false }
}

/** Starts a run that ends when it is interrupted or reaches `--max-messages`. */
export function startRun(command: ParsedCommand, terminal: Terminal, wake?: () => void): CountedRun {
  const countMax = command.number('max_messages')!
  const run = new CountedRun(terminal, countMax < 0 ? Infinity : countMax, wake)
  printEvent(terminal, 'startup_complete')
  return run
}

/** Closes the consumer after `work`. `called` names the consumer in messages. */
export async function finishRun(
  work: Promise<void>,
  consumer: Consumer | ShareConsumer,
  called: string,
  terminal: Terminal,
) {
  try {
    await work
    await consumer.close()
  } catch (error) {
    log(terminal, 'ERROR', `Error during processing, terminating ${called} process: ${messageOf(error)}`)
    consumer.abort()
  }
  printEvent(terminal, 'shutdown_complete')
}
