/**
 * The configuration and data paths of Kafka's container images, so that users only need to change the image name.
 * `KAVKA_IMAGE` is set only in Kavka's own image.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readFailureOf, readTextFile } from '@kavka/kernel'
import { UsageError } from '../usage-error.ts'

export const SECRETS = '/etc/kafka/secrets'
const CONFIG_OF_BITNAMI = ['/bitnami/kafka/config', '/opt/bitnami/kafka/config']
/** The paths used by the Apache, Confluent and Bitnami images. */
const PROPERTIES_FILES = [
  '/mnt/shared/config/server.properties',
  '/etc/kafka/server.properties',
  ...CONFIG_OF_BITNAMI.map((directory) => `${directory}/server.properties`),
]
const DATA = '/var/lib/kafka/data'
const DATA_OF_BITNAMI = '/bitnami/kafka/data'

type Environment = Readonly<Record<string, string | undefined>>

/** Returns the mounted properties file, or null. Used when the command line names no file. */
export function mountedProperties(
  environment: Environment,
  exists: (path: string) => boolean = existsSync,
): string | null {
  return isInImage(environment) ? (PROPERTIES_FILES.find(exists) ?? null) : null
}

/**
 * Sets the default of `log.dirs` to the data volume of the container image for which the settings were written. Data
 * in the home directory is lost when the container is removed.
 */
export function withDataOnVolume(
  properties: ReadonlyMap<string, string>,
  environment: Environment,
): ReadonlyMap<string, string> {
  if (!isInImage(environment) || properties.has('log.dirs') || properties.has('log.dir')) return properties
  const isOfBitnami = Object.keys(environment).some((variable) => variable.startsWith('KAFKA_CFG_'))
  return new Map([...properties, ['log.dirs', isOfBitnami ? DATA_OF_BITNAMI : DATA]])
}

/** The Apache and Confluent images take the names of store files and password files in `/etc/kafka/secrets`. */
const MOUNTED_SECRETS = [
  { named: 'ssl.keystore.filename', key: 'ssl.keystore.location', holds: 'path' },
  { named: 'ssl.keystore.credentials', key: 'ssl.keystore.password', holds: 'password' },
  { named: 'ssl.key.credentials', key: 'ssl.key.password', holds: 'password' },
  { named: 'ssl.truststore.filename', key: 'ssl.truststore.location', holds: 'path' },
  { named: 'ssl.truststore.credentials', key: 'ssl.truststore.password', holds: 'password' },
] as const

/** Translates `KAFKA_SSL_KEYSTORE_FILENAME` and related variables, with or without a listener prefix. */
export function withMountedSecrets(
  properties: ReadonlyMap<string, string>,
  directory = SECRETS,
): ReadonlyMap<string, string> {
  const all = new Map(properties)
  for (const [given, name] of properties) {
    const secret = MOUNTED_SECRETS.find(
      ({ named }) => given === named || (given.startsWith('listener.name.') && given.endsWith(`.${named}`)),
    )
    if (secret === undefined) continue
    all.delete(given)
    const key = given.slice(0, -secret.named.length) + secret.key
    const path = join(directory, name)
    if (!all.has(key)) all.set(key, secret.holds === 'path' ? path : passwordIn(path))
  }
  return all
}

/**
 * Returns the path of a file in the configuration directory of Bitnami's image, or null if the file is not mounted.
 * That directory has two possible locations.
 */
export function bitnamiConfigFile(name: string, environment: Environment, root: string): string | null {
  if (!isInImage(environment)) return null
  return CONFIG_OF_BITNAMI.map((directory) => join(root, directory, name)).find((path) => existsSync(path)) ?? null
}

function passwordIn(path: string): string {
  try {
    return readTextFile(path).trim()
  } catch (error) {
    throw new UsageError(`kavka: cannot read password file ${path}: ${readFailureOf(error)}`)
  }
}

export function isInImage({ KAVKA_IMAGE }: Environment): boolean {
  return KAVKA_IMAGE !== undefined && KAVKA_IMAGE !== ''
}
