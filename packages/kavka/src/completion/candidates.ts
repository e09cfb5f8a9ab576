import type { Command } from 'commander'
import { listGroups, listTransactions, listUsers } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { describeLinks } from '@kavka/operations'
import { withClient } from '../session/session.ts'

/** Lists the existing resources, by argument name. */
const NAME_SOURCES: Readonly<Record<string, (client: KafkaClient) => Promise<readonly string[]>>> = {
  topic: topicNames,
  topics: topicNames,
  group: groupNames,
  groups: groupNames,
  application: groupNames,
  link: async (client) => (await describeLinks(client)).map(({ name }) => name),
  user: userNames,
  users: userNames,
  principals: userNames,
  'broker-ids': (client) => Promise.resolve(client.cluster.brokers.map(({ nodeId }) => String(nodeId))),
  'transactional-id': transactionalIds,
  'transactional-ids': transactionalIds,
}

/** Returns the completions for the last word, which may be partial. */
export async function candidatesFor(program: Command, words: readonly string[]): Promise<readonly string[]> {
  const begun = words.at(-1) ?? ''
  const { command, operands } = find(program, words.slice(0, -1))
  const all = begun.startsWith('-')
    ? optionsOf(command)
    : [...subcommandsOf(command), ...(await namesFor(command, operands))]
  return all.filter((one) => one.startsWith(begun))
}

/** Returns the command that the words select and its operands, skipping the values of known options. */
function find(
  program: Command,
  words: readonly string[],
): { readonly command: Command; readonly operands: readonly string[] } {
  let command = program
  const operands: string[] = []
  for (let index = 0; index < words.length; index++) {
    const word = words[index]!
    if (word.startsWith('-')) {
      const option = command.options.find((one) => one.short === word || one.long === word)
      if (option !== undefined && (option.required || option.optional)) index++
      continue
    }
    const next = operands.length === 0 ? command.commands.find((one) => one.name() === word) : undefined
    if (next === undefined) operands.push(word)
    else command = next
  }
  return { command, operands }
}

function optionsOf(command: Command): readonly string[] {
  return [...command.options.filter(({ hidden }) => !hidden).flatMap(({ long }) => long ?? []), '--help']
}

function subcommandsOf(command: Command): readonly string[] {
  return command
    .createHelp()
    .visibleCommands(command)
    .map((one) => one.name())
    .filter((name) => name !== 'help')
}

/** Returns existing names if the next argument takes one. Returns none if the cluster is unreachable. */
async function namesFor(command: Command, operands: readonly string[]): Promise<readonly string[]> {
  const argument = command.registeredArguments[Math.min(operands.length, command.registeredArguments.length - 1)]
  const due = argument?.name() === 'name' && command.parent?.name() === 'config' ? operands[0] : argument?.name()
  if (argument === undefined || command.name() === 'create') return []
  if (argument.argChoices !== undefined) return argument.argChoices
  const ask = NAME_SOURCES[due ?? '']
  if (due === 'topic|broker|group') return ['topic', 'broker', 'group']
  if (ask === undefined) return []
  return withClient({}, ask).catch(() => [])
}

async function topicNames(client: KafkaClient): Promise<readonly string[]> {
  const { topics } = await client.refresh('all')
  return topics.flatMap(({ name, isInternal }) => (name === null || isInternal ? [] : [name]))
}

async function groupNames(client: KafkaClient): Promise<readonly string[]> {
  return (await listGroups(client)).map(({ groupId }) => groupId)
}

async function userNames(client: KafkaClient): Promise<readonly string[]> {
  return (await listUsers(client)).map(({ user }) => user)
}

async function transactionalIds(client: KafkaClient): Promise<readonly string[]> {
  return (await listTransactions(client, {})).map(({ transactionalId }) => transactionalId)
}
