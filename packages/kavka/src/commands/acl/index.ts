import { BrokerError, listAcls } from '@kavka/client'
import type { Acl, KafkaClient } from '@kavka/client'
import { ACLS_DISABLED, createAclsChange, deleteAclsChange } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { Command } from 'commander'
import { objectTable } from '../../output/table.ts'
import { appended, clientCommand } from '../../session/client-options.ts'
import { changeAndPrint, changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { aclsToCreate, deleteFilter, listFilter } from './selection.ts'
import type { Selection } from './selection.ts'

type AclOptions = ChangeOptions & Selection

export function addAclCommands(program: Command): void {
  const acl = program.command('acl').description('list, create and delete access control lists (ACLs)')
  withSelection(
    clientCommand(
      acl,
      'list [principals...]',
      'list the ACLs that affect the given principals and resources, including wildcard and prefixed ACLs',
    ),
  )
    .option('--deny', 'list only DENY ACLs')
    .action((principals: readonly string[], options: AclOptions) =>
      runAndPrint(options, async (client) => {
        const acls = (await sortedAcls(client)).filter(listFilter(principals, options))
        return { json: acls, text: acls.length === 0 ? 'No ACLs found: kavka acl create adds one.\n' : textOf(acls) }
      }),
    )
  aclCommand(
    acl,
    'create <principals...>',
    'create ACLs, for example: kavka acl create alice --producer --topic orders',
  )
    .option('--deny', 'deny the operations instead of allowing them')
    .action((principals: readonly string[], options: AclOptions) => {
      const acls = aclsToCreate(principals, options)
      return changeAndPrint(options, createAclsChange, { acls }, () => ({ json: acls, text: textOf(acls) }))
    })
  aclCommand(acl, 'delete [principals...]', 'delete the ALLOW ACLs that match the given principals and options exactly')
    .option('--deny', 'delete DENY ACLs instead')
    .action((principals: readonly string[], options: AclOptions) => {
      const matches = deleteFilter(principals, options)
      return runAndPrint(options, async (client) => {
        const acls = (await sortedAcls(client)).filter(matches)
        if (acls.length === 0)
          throw new UsageError(
            'kavka: no ACL matches; DENY ACLs require --deny, and prefixed resources require --prefix',
          )
        const { text } = await runChange(client, options, deleteAclsChange, { acls }, () => ({ json: null, text: '' }))
        // The JSON is the list of ACLs in a dry run too, so that a script can check what it would delete.
        return { json: acls, text: text + textOf(acls) }
      })
    })
}

function aclCommand(acl: Command, nameAndArguments: string, description: string): Command {
  return withSelection(changeCommand(acl, nameAndArguments, description))
}

function withSelection(command: Command): Command {
  return command
    .option('-t, --topic <name>', "a topic, or '*'; may be repeated", appended)
    .option('-g, --group <name>', "a group, or '*'; may be repeated", appended)
    .option('--transactional-id <id>', "a transactional ID, or '*'; may be repeated", appended)
    .option('--delegation-token <id>', 'a delegation token; may be repeated', appended)
    .option('--token-owner <principal>', 'a user as the owner of delegation tokens; may be repeated', appended)
    .option('--cluster', 'the cluster resource')
    .option('--prefix', 'the resource names are prefixes')
    .option('-o, --operation <names>', 'operations, such as read,describe or all; may be repeated', appended)
    .option('--producer', 'Write, Describe and Create on topics; Write and Describe on transactional IDs')
    .option('--consumer', 'Read and Describe on topics; Read on groups')
    .option('--host <address>', 'a client IP address or CIDR range (default: any); may be repeated', appended)
}

async function sortedAcls(client: KafkaClient): Promise<readonly Acl[]> {
  const acls = await listAcls(client).catch((error: unknown) => {
    const isDisabled = error instanceof BrokerError && error.code === ErrorCode.SECURITY_DISABLED
    throw isDisabled ? new UsageError(`kavka: ${ACLS_DISABLED}`) : error
  })
  return acls.toSorted((a, b) => (Object.values(a).join(' ') < Object.values(b).join(' ') ? -1 : 1))
}

function textOf(acls: readonly Acl[]): string {
  return objectTable(['PRINCIPAL', 'HOST', 'RESOURCE', 'NAME', 'PATTERN', 'OPERATION', 'PERMISSION'], acls)
}
