import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { APP_EXPERIMENTS, appPage, appText, EXIT_CODES, testApplication } from '@kavka/chaos'
import type { Outcome } from '@kavka/chaos'
import { systemRandom, systemScheduler } from '@kavka/kernel'
import type { Command } from 'commander'
import { commandName } from '../../command-name.ts'
import { stopSignal } from '../../node/stop-signal.ts'
import { note } from '../../output/print.ts'
import { table } from '../../output/table.ts'
import { printResult } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { APP_DEFAULTS, appOptionsOf, repeatArguments } from './app-flags.ts'
import type { AppFlags } from './app-flags.ts'
import { prepareReportDirectory } from './report-directory.ts'

/** `kavka chaos app`: runs the user's program against a temporary cluster with faults. */
export function addAppCommand(chaos: Command): void {
  const list = (text: string, before: readonly string[] = []): string[] => [...before, ...text.split(',')]
  const experiments = APP_EXPERIMENTS.map(
    ({ name, description, isOptional }) => `  ${name.padEnd(20)}${description}${isOptional ? ' (optional)' : ''}`,
  )
  chaos
    .command('app')
    .description('test whether your application loses records when it or a broker fails')
    .usage('[options] -- <command...>')
    .argument('<command...>', 'the program to test; it finds the cluster in KAFKA_BOOTSTRAP_SERVERS')
    .option('--input <topic>', 'topic that the program consumes; omit it if the program only produces')
    .option('--output <topic>', 'topic that the program writes to; may be repeated', list)
    .option('--check <command>', 'shell command that prints the processed IDs, such as a SQL query')
    .option('--record <template>', 'value of an input record; {id} becomes a unique number', APP_DEFAULTS.record)
    .option('--partitions <count>', 'partitions of each topic', APP_DEFAULTS.partitions)
    .option('--port <port>', 'first of the three broker ports, for a program with a fixed address')
    .option('--experiment <name>', 'run only this experiment, or all; may be repeated', list)
    .option('--exactly-once', 'also fail on duplicates')
    .option('--timeout <duration>', 'how long the program may make no progress', APP_DEFAULTS.timeout)
    .option('--report <directory>', "directory for report.html and the program's output", APP_DEFAULTS.report)
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `\nExperiments:\n${experiments.join('\n')}\n\nExit codes: 0 passed, 1 failed, 2 could not judge.`,
    )
    .action(async (command: string[], flags: AppFlags) => {
      try {
        process.exitCode = EXIT_CODES[await run(command, flags)]
      } catch (error) {
        note(error instanceof UsageError ? error.message : `kavka: ${error}`)
        process.exitCode = EXIT_CODES.inconclusive
      }
    })
}

async function run(command: readonly string[], flags: AppFlags): Promise<Outcome> {
  const options = appOptionsOf(command, flags)
  prepareReportDirectory(flags.report)
  const { startSandbox } = await import('../../testing/bundle-entry.ts')
  const interruption = new AbortController()
  void stopSignal(() => process.exit(EXIT_CODES.inconclusive)).then(() => interruption.abort())
  const result = await testApplication(options, {
    scheduler: systemScheduler,
    random: systemRandom,
    signal: interruption.signal,
    startSandbox,
    repeatCommand: (experiment) => `${commandName()} chaos app ${repeatArguments(command, flags, experiment)}`,
    progress: (line) => void process.stderr.write(`${line}\n`),
  })
  const report = join(flags.report, 'report.html')
  writeFileSync(report, appPage(result, systemScheduler.wallMs()))
  await printResult(flags, { json: { ...result, report }, text: `\n${appText(result, table)}Report: ${report}\n` })
  return result.outcome
}
