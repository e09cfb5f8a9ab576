/** The options of earlier runs of `kavka secure`, which later runs keep and apply to new nodes. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseProperties, readPropertiesText } from '@kavka/kernel'
import { parseLoginModules } from '@kavka/security'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import { certificateFileOf, namesIn, ownNamesOf } from './certificates.ts'
import { ADMINISTRATOR_FILE } from './secured-directory.ts'
import type { SecureOptions, User } from './secured-lines.ts'

/** This remark is stored in users' files and matched literally, so its text must not change. */
const INSTALLED_AT = '# --installed-at '

export function isSecured({ settings }: ClusterMember): boolean {
  return settings.config.kavkaClusterSecret !== null
}

/** Adds the choices that the secured nodes show to the options of this run. */
export function withEarlierChoices(
  options: SecureOptions,
  members: readonly ClusterMember[],
  security: string,
): SecureOptions {
  const secured = members.filter(isSecured)
  const lines = secured.flatMap((member) => readPropertiesText(member.file).split(/\r?\n/))
  const installedAt = lines.find((line) => line.startsWith(INSTALLED_AT))?.slice(INSTALLED_AT.length) ?? null
  return {
    ...options,
    installedAt: options.installedAt ?? installedAt,
    hosts: [...options.hosts, ...sharedNames(secured, security)],
  }
}

/** The comments that record the choices which no setting shows. */
export function remarksOf({ installedAt }: SecureOptions): readonly string[] {
  return installedAt === null ? [] : [`${INSTALLED_AT}${installedAt}`]
}

/** `--host` added these names to every certificate. */
function sharedNames(members: readonly ClusterMember[], security: string): readonly string[] {
  const [first = [], ...others] = members.map(({ settings }) => {
    const own = ownNamesOf(settings)
    return namesIn(certificateFileOf(settings, security)).filter((name) => !own.includes(name))
  })
  return first.filter((name) => others.every((names) => names.includes(name)))
}

/** Returns the user of a client properties file, or null if the file is missing or has none. */
export function userInFile(file: string): User | null {
  return existsSync(file) ? userIn(parseProperties(readPropertiesText(file)).get('sasl.jaas.config') ?? null) : null
}

export function administratorIn(security: string): User | null {
  return userInFile(join(security, ADMINISTRATOR_FILE))
}

export function userIn(jaasConfig: string | null): User | null {
  const modules = parseLoginModules(jaasConfig ?? '')
  const options = modules.ok ? modules.value[0]?.options : undefined
  const [name, password] = [options?.get('username'), options?.get('password')]
  return name === undefined || password === undefined ? null : { name, password }
}
