import type { Command } from 'commander'
import { commandTree } from './command-tree.ts'

const READ_ONLY = [
  'acl list, backup list, backup status, broker describe, broker list, cluster health, cluster info, completion',
  'config list, doctor, group describe, group list, healthcheck, link check, link list, link status, link verify',
  'link verify-return, profile list, quorum describe, quota list, schema check, schema diff, schema get, schema list',
  'top, topic describe, topic list, topic trash, txn describe, txn find-hanging, txn list, user list',
  'export, topic export, link return-offsets',
]
const RECORD_WRITING = ['produce, consume']
const PROCESS_RUNNING = ['dev, server, cluster, chaos app']

function namesIn(...lists: readonly (readonly string[])[]): string[] {
  return lists.flat().flatMap((line) => line.split(', '))
}

/** `cluster` has subcommands and runs by itself. */
function* runnable(parent: Command, prefix = ''): Iterable<readonly [string, Command]> {
  for (const command of parent.commands) {
    const name = prefix + command.name()
    if (command.commands.length === 0 || command.registeredArguments.length > 0) yield [name, command]
    yield* runnable(command, `${name} `)
  }
}

test('every command that changes something has --dry-run', async () => {
  const commands = new Map(runnable(await commandTree()))
  const exempt = namesIn(READ_ONLY, RECORD_WRITING, PROCESS_RUNNING)
  const lacking = [...commands].filter(([, { options }]) => !options.some(({ long }) => long === '--dry-run'))
  expect(lacking.map(([name]) => name).filter((name) => !exempt.includes(name))).toEqual([])
  expect(exempt.filter((name) => !commands.has(name))).toEqual([])
})
