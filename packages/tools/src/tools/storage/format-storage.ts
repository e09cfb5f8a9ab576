import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { FIRST_USERS_FILE, formatFirstUsers, makeDirectory, PRIVATE_DIRECTORY_MODE } from '@kavka/kernel'
import type { FirstUser } from '@kavka/kernel'
import { metadataVersionLevel, unknownMetadataVersion } from '../../features/metadata-versions.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { firstUserOf } from './add-scram.ts'
import { formatQuorum } from './format-quorum.ts'
import type { StorageSettings } from './storage-settings.ts'

const METADATA_LOG = '__cluster_metadata-0'

/**
 * `format`: validates arguments as Kafka does but writes only the initial SCRAM users and the identity of a node of a
 * dynamic quorum, because a Kavka node formats the rest at startup. Container start scripts look for the words "already
 * formatted".
 */
export function formatStorage(
  command: ParsedCommand,
  file: string,
  settings: StorageSettings,
  { out }: Terminal,
): number {
  const { properties, directories, isController } = settings
  const release = command.text('release_version')
  if (release !== undefined && metadataVersionLevel(release, false) === undefined)
    throw new Exit(1, `${unknownMetadataVersion(release, false)}\n`)
  const hasVoters = (properties.get('controller.quorum.voters') ?? '') !== ''
  const bootstrapsQuorum = command.flag('standalone') || command.text('initial_controllers') !== undefined
  if (hasVoters && bootstrapsQuorum) {
    throw new Exit(
      1,
      'You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. ' +
        'If you want to use dynamic quorum, please remove controller.quorum.voters and specify controller.quorum.bootstrap.servers instead.\n',
    )
  }
  if (
    !hasVoters &&
    !bootstrapsQuorum &&
    !command.flag('no_initial_controllers') &&
    isController &&
    properties.has('controller.quorum.bootstrap.servers')
  ) {
    throw new Exit(
      1,
      'Because controller.quorum.voters is not set on this controller, you must specify one of the following: ' +
        '--standalone, --initial-controllers, or --no-initial-controllers.\n',
    )
  }
  const users = command.texts('add_scram').map(firstUserOf)
  if (bootstrapsQuorum || (!hasVoters && command.flag('no_initial_controllers'))) out(formatQuorum(command, settings))
  else {
    out(
      `Nothing to do: Kavka formats its storage when the node starts. Treating ${directories.join(', ')} as already formatted.\n`,
    )
    const clusterId = command.text('cluster_id')
    if (properties.get('kavka.cluster.id') !== clusterId)
      out(`To use this cluster ID, set kavka.cluster.id=${clusterId} in ${file}.\n`)
  }
  if (users.length > 0) out(storeFirstUsers(users, settings))
  return 0
}

function storeFirstUsers(users: readonly FirstUser[], { metadataDirectory, isController }: StorageSettings): string {
  const names = users.map(({ name }) => name).join(', ')
  if (!isController)
    return `Did not add ${names}: --add-scram applies only to controllers, and this node is not a controller.\n`
  if (existsSync(join(metadataDirectory, METADATA_LOG)))
    return `Did not add ${names}: the cluster already exists. Use kafka-configs --alter --entity-type users.\n`
  makeDirectory(metadataDirectory, PRIVATE_DIRECTORY_MODE)
  writeFileSync(join(metadataDirectory, FIRST_USERS_FILE), formatFirstUsers(users), { mode: 0o600 })
  return `SCRAM credentials for ${names} will be created when the cluster first starts.\n`
}
