import { connectionOf, withClient } from '../../connection/with-client.ts'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { forbidWith, readOptions } from '../../options/option-checks.ts'
import { OptionError } from '../../options/parse-options.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { addEntries, listEntries, removeEntries } from './commands.ts'
import { problemOfOperations } from './names.ts'
import { aclsOptions } from './options.ts'
import { checkedPrincipal, patternsOf, wantedEntries } from './wanted-entries.ts'

type Options = ParsedOptions<typeof aclsOptions>

/** `kafka-acls` */
export async function acls(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readAclOptions(args)
  const connection = connectionOf(options, options.value('bootstrap-controller'))
  return withClient(connection, terminal, async (client) => {
    try {
      if (options.has('add')) await addEntries(client, wantedEntries(options), terminal)
      else if (options.has('remove'))
        await removeEntries(client, wantedEntries(options), options.has('force'), terminal)
      else await listEntries(client, patternsOf(options), options.values('principal').map(checkedPrincipal), terminal)
      return 0
    } catch (error) {
      return fail(exceptionText(error))
    }
  })
}

function readAclOptions(args: readonly string[]): Options {
  try {
    const options = readOptions(aclsOptions, args, 'This tool helps to manage acls on kafka.')
    checkOptions(options)
    return options
  } catch (error) {
    if (error instanceof OptionError) fail(messageOf(error))
    throw error
  }
}

function checkOptions(options: Options): void {
  const [isServer, isController] = [options.has('bootstrap-server'), options.has('bootstrap-controller')]
  if (isServer === isController)
    options.refuse(`${isServer ? 'Only one' : 'One'} of --bootstrap-server or --bootstrap-controller must be specified`)
  if (options.countOf('add', 'remove', 'list') !== 1) {
    options.refuse('Command must include exactly one action: --list, --add, --remove. ')
  }
  forbidWith(options, 'list', 'producer', 'consumer', 'allow-host', 'allow-principal', 'deny-host', 'deny-principal')
  forbidWith(options, 'producer', 'operation', 'deny-principal', 'deny-host')
  forbidWith(options, 'consumer', 'operation', 'deny-principal', 'deny-host')
  if (options.has('principal') && !options.has('list'))
    options.refuse('The --principal option is only available if --list is set')
  if (options.has('producer') && !options.has('topic')) options.refuse('With --producer you must specify a --topic')
  if (options.has('idempotent') && !options.has('producer'))
    options.refuse('The --idempotent option is only available if --producer is set')
  const isOnlyConsumer = options.has('consumer') && !options.has('producer')
  if (
    (options.has('consumer') && !(options.has('topic') && options.has('group'))) ||
    (isOnlyConsumer && (options.has('cluster') || options.has('transactional-id')))
  ) {
    options.refuse(
      'With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be specified.',
    )
  }
  options.values('principal').forEach(checkedPrincipal)
  if (!options.has('list')) checkLists(options)
}

/** Validates the ACLs to add or remove. */
function checkLists(options: Options): void {
  const patternType = options.value('resource-pattern-type')
  if (options.has('add') && ['ANY', 'MATCH'].includes(patternType)) {
    options.refuse(`A '--resource-pattern-type' value of '${patternType}' is not valid when adding acls.`)
  }
  const isCluster = patternType === 'LITERAL' && (options.has('cluster') || options.has('idempotent'))
  if (!isCluster && options.countOf('topic', 'group', 'transactional-id', 'delegation-token', 'user-principal') === 0) {
    options.refuse(
      'You must provide at least one resource: --topic <topic> or --cluster or --group <group> or --delegation-token <Delegation Token ID>',
    )
  }
  for (const { pattern, entries } of wantedEntries(options)) {
    const problem = problemOfOperations(
      pattern,
      entries.map(({ operation }) => operation),
    )
    if (problem !== null) options.refuse(problem)
  }
  if (options.has('add') && !options.has('allow-principal') && !options.has('deny-principal')) {
    options.refuse('You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.')
  }
}

function fail(message: string): never {
  throw new Exit(1, `Error while executing ACL command: ${message}\n`, 'out')
}
