import { addressText, describeQuorum } from '@kavka/client'
import type { QuorumDescription } from '@kavka/client'
import { votersChange } from '@kavka/operations'
import { Option } from 'commander'
import type { Command } from 'commander'
import { table } from '../../output/table.ts'
import { watchableCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import type { RecoverOptions } from './recover.ts'

export function addQuorumCommands(program: Command): void {
  const quorum = program.command('quorum').description('show and change the voters of the controller quorum')
  watchableCommand(quorum, 'describe', 'show the voters and observers of the metadata log').action(
    (options: ClientOptions) =>
      runAndPrint(options, async (client) => {
        const described = await describeQuorum(client)
        return { json: described, text: textOf(described) }
      }),
  )
  changeCommand(
    quorum,
    'add <node-ids...>',
    'make running controllers voters, or replace voters whose disks were lost',
  ).action((texts: readonly string[], options: ChangeOptions) => change('add', texts, options))
  changeCommand(quorum, 'remove <node-ids...>', 'remove voters, if a live majority remains').action(
    (texts: readonly string[], options: ChangeOptions) => change('remove', texts, options),
  )
  quorum
    .command('recover <file>')
    .description('make a stopped controller the only voter, after the majority of the voters is lost for good')
    .option('--from <directory>', 'use the more recent metadata log in this copy of the data directory of another node')
    .option('--execute', 'change the metadata log; without this option, only show it and what may be lost')
    .addOption(new Option('--dry-run', 'change nothing, as without --execute').conflicts('execute'))
    .addOption(new Option('--json', 'print the plan as JSON').conflicts('execute'))
    .action(async (file: string, options: RecoverOptions) => (await import('./recover.ts')).recover(file, options))
}

function change(action: 'add' | 'remove', texts: readonly string[], options: ChangeOptions): Promise<void> {
  const nodes = texts.map(wholeNumber('a node ID'))
  const onChanged = (line: string): void => {
    if (options.json !== true) process.stdout.write(`${line}\n`)
  }
  return changeAndPrint(options, votersChange, { action, nodes, onChanged }, (after, { steps }) => {
    const converted = after.isDynamic && steps.converts ? 'The quorum is now dynamic (kraft.version=1).\n' : ''
    return { json: after, text: `${converted}${toleranceOf(after)}\n` }
  })
}

function textOf(quorum: QuorumDescription): string {
  const rows = [...quorum.voters, ...quorum.observers].map(({ id, role, isLive, lag, endpoints, directoryId }) => [
    id,
    role,
    isLive ? 'running' : 'down',
    lag,
    endpoints.length === 0 ? null : endpoints.map(addressText).join(','),
    directoryId,
  ])
  const kind = quorum.isDynamic ? 'dynamic (kraft.version=1)' : 'static (kraft.version=0)'
  return (
    `${table(['ID', 'ROLE', 'STATE', 'LAG', 'ADDRESS', 'DIRECTORY ID'], rows)}\n` +
    `The quorum is ${kind}, at epoch ${quorum.leaderEpoch} and offset ${quorum.highWatermark}.\n${toleranceOf(quorum)}\n`
  )
}

function toleranceOf({ voters }: QuorumDescription): string {
  const spare = voters.filter(({ isLive }) => isLive).length - (Math.floor(voters.length / 2) + 1)
  const tolerance =
    spare > 0
      ? `The quorum tolerates the failure of ${spare} running ${spare === 1 ? 'voter' : 'voters'}.`
      : 'The quorum cannot tolerate a failure.'
  return `Voters: ${voters.map(({ id }) => id).join(', ')}. ${tolerance}`
}
