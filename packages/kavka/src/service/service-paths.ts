/** Finds the paths that a node's configuration names, so that the unit's sandbox can admit them. */
import { isAbsolute, join } from 'node:path'
import { propertiesOfEnvironment } from '@kavka/kernel'
import { namesLogDirs, TEMPORARY_DIRECTORY } from '../node/lasting-data.ts'
import { readNodeSettings } from '../node/node-settings.ts'
import { readPropertiesFile } from '../node/properties-files.ts'
import { UsageError } from '../usage-error.ts'

export interface ServicePaths {
  readonly dataDirectories: readonly string[]
  /** Null unless the bucket is a directory. Other hosts share it. */
  readonly bucketDirectory: string | null
  /** Keys, certificates and passwords. */
  readonly readFiles: readonly string[]
}

/** A key can have a listener's prefix. */
const FILE_KEY = /(ssl\.(key|trust)store\.location|kavka\.bucket\.ca\.file)$/
const FILE_VARIABLE = /^(NODE_EXTRA_CA_CERTS|AWS_\w+_FILE)$/
/** `${provider:/path:key}` */
const PROVIDED_VALUE = /\$\{([^}:]*):([^}:]+):([^}]*)\}/g

export function servicePathsOf(file: string, environment: Readonly<Record<string, string>>): ServicePaths {
  const { layout, config, explicit } = readNodeSettings({ file, environment, overrides: [] })
  // The default depends on the user, and the service runs as another one.
  if (!namesLogDirs({ explicit }))
    throw new UsageError(`kavka: ${file} does not set log.dirs, which a service needs; add log.dirs=/var/lib/kavka`)
  const bucketDirectory = config.kavkaBucketUrl?.kind === 'directory' ? config.kavkaBucketUrl.path : null
  for (const path of layout.dataDirectories) checkDirectory('log.dirs', path, '/var/lib/kavka')
  checkDirectory('metadata.log.dir', layout.metadataDirectory, '/var/lib/kavka')
  if (bucketDirectory !== null) checkDirectory('kavka.bucket.url', bucketDirectory, '/mnt/kavka-bucket')
  const readFiles = [
    ...filesIn(new Map([...readPropertiesFile(file), ...propertiesOfEnvironment(environment)])),
    ...Object.entries(environment).flatMap(([name, value]) => (FILE_VARIABLE.test(name) ? [value] : [])),
  ]
  const dataDirectories = [...new Set([...layout.dataDirectories, layout.metadataDirectory])]
  return { dataDirectories, bucketDirectory, readFiles: [...new Set(readFiles)] }
}

/** Parses systemd's EnvironmentFile. Unlike in a shell, an unquoted value can contain spaces, quotes and `#`. */
export function parseEnvironmentFile(text: string): Record<string, string> {
  const assignments = text.matchAll(
    /^[ \t]*(\w+)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\[^])*)"|((?:[^\n\\]|\\[^])*))/gm,
  )
  return Object.fromEntries(
    Array.from(assignments, ([, name, literal, quoted, bare]) => [
      name!,
      literal ?? quoted?.replaceAll(/\\(?:\n|(["\\`$]))/g, '$1') ?? bare!.replaceAll(/\\(?:\n|(.))/g, '$1').trim(),
    ]),
  )
}

function* filesIn(properties: ReadonlyMap<string, string>): Iterable<string> {
  for (const [key, value] of properties) {
    if (FILE_KEY.test(key)) yield value
    if (key.endsWith('jwks.endpoint.url') && value.startsWith('file:')) yield value.replace(/^file:\/+/, '/')
    for (const [, provider, path, name] of value.matchAll(PROVIDED_VALUE)) {
      const className = properties.get(`config.providers.${provider}.class`) ?? ''
      if (className.endsWith('FileConfigProvider')) yield path!
      if (className.endsWith('DirectoryConfigProvider')) yield join(path!, name!)
    }
  }
}

function checkDirectory(key: string, path: string, example: string): void {
  const set = `kavka: ${key} contains ${path}`
  if (!isAbsolute(path)) throw new UsageError(`${set}, which is a relative path; a service needs an absolute path`)
  if (TEMPORARY_DIRECTORY.test(path))
    throw new UsageError(`${set}, which is cleared at boot; use a persistent directory, such as ${key}=${example}`)
}
