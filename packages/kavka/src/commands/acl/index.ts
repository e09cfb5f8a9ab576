import type { Command } from 'commander'
import { createAcls, deleteAcls } from '@kavka/client'
import type { Acl } from '@kavka/client'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { objectTable } from '../../output/table.ts'
import { appended, clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { visibleText } from '@kavka/kernel'
import { UsageError } from '../../usage-error.ts'
import { checkAcls, sortedAcls } from './requests.ts'
import { aclsToCreate, deleteFilter, listFilter } from './selection.ts'
import type { Selection } from './selection.ts'

type AclOptions = ClientOptions & Selection & ConfirmOptions

export function addAclCommands(program: Command): void {
  const acl = program.command('acl').description('list, create and delete access control lists (ACLs)')
  aclCommand(
    acl,
    'list [principals...]',
    'list the ACLs that affect the given principals and resources, including wildcard and prefixed ACLs',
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
      return runAndPrint(options, async (client) => {
        checkAcls(acls, await createAcls(client, acls), 'created')
        return { json: acls, text: textOf(acls) }
      })
    })
  aclCommand(acl, 'delete [principals...]', 'delete the ALLOW ACLs that match the given principals and options exactly')
    .option('--deny', 'delete DENY ACLs instead')
    .option('--dry-run', 'show the matching ACLs without deleting them')
    .option('-y, --yes', 'skip the confirmation prompt')
    .action((principals: readonly string[], options: AclOptions & { readonly dryRun?: true }) => {
      const matches = deleteFilter(principals, options)
      return runAndPrint(options, async (client) => {
        const acls = (await sortedAcls(client)).filter(matches)
        if (acls.length === 0)
          throw new UsageError(
            'kavka: no ACL matches; DENY ACLs require --deny, and prefixed resources require --prefix',
          )
        if (options.dryRun === true) {
          process.stderr.write('Dry run: no ACLs were deleted.\n')
        } else {
          await confirm(`${visibleText(textOf(acls))}Delete these ACLs?`, options)
          checkAcls(acls, await deleteAcls(client, acls), 'deleted')
        }
        return { json: acls, text: textOf(acls) }
      })
    })
}

function aclCommand(acl: Command, nameAndArguments: string, description: string): Command {
  return clientCommand(acl, nameAndArguments, description)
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

function textOf(acls: readonly Acl[]): string {
  return objectTable(['PRINCIPAL', 'HOST', 'RESOURCE', 'NAME', 'PATTERN', 'OPERATION', 'PERMISSION'], acls)
}
