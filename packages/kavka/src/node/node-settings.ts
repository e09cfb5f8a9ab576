import { createHash } from 'node:crypto'
import { hostname } from 'node:os'
import type { NodeSettings } from '@kavka/node'
import {
  describeConfigError,
  layoutOf,
  loadBrokerConfig,
  propertiesOfEnvironment,
  quorumVotersOf,
  UNKNOWN_CLUSTER_ID,
  variablesWithoutEffect,
  withProvidedValues,
} from '@kavka/kernel'
import type { ConfigError } from '@kavka/kernel'
import { UsageError } from '../usage-error.ts'
import { withDefaultListeners } from './default-listeners.ts'
import { mountedProperties, withDataOnVolume } from './image-paths.ts'
import { withImageSecurity } from './image-security/image-security.ts'
import { nodeVariablesIn, overridden } from './left-over-variables.ts'
import { checkDataPaths, clusterIdOnDisk, storedClusterId } from './data-paths.ts'
import { readPropertiesFile, readSettingsFile } from './properties-files.ts'
import { storedHostOf } from './stored-host.ts'

const QUORUM_KEYS = ['controller.quorum.voters', 'controller.quorum.bootstrap.servers']

/** The validated settings of a node and any warnings about them. */
export interface LoadedNodeSettings extends NodeSettings {
  readonly warnings: readonly string[]
  /** Includes the unknown keys, which `explicit` omits. */
  readonly givenKeys: readonly string[]
  /** `zookeeper.connect`, if the settings name no controllers. */
  readonly standaloneZooKeeper?: string | undefined
}

/** The sources of settings, in increasing precedence: file, environment, `--override`. */
export interface SettingsSources {
  readonly file: string | null
  readonly environment: Readonly<Record<string, string | undefined>>
  /** `key=value` */
  readonly overrides: readonly string[]
  /** The directory that contains the image's mount points, such as `etc/kafka/secrets`. Default: `/`. */
  readonly root?: string
}

/** Reads and validates the settings of a node. Throws a UsageError with one line per problem. */
export function readNodeSettings({ file, environment, overrides, root = '/' }: SettingsSources): LoadedNodeSettings {
  const from = file ?? mountedProperties(environment)
  const isFileAlone = nodeVariablesIn(environment).length === 0 && overrides.length === 0
  const inFile =
    from === null ? new Map<string, string>() : isFileAlone ? readSettingsFile(from) : readPropertiesFile(from)
  const properties = new Map([...inFile, ...propertiesOfEnvironment(environment), ...overrides.map(parseOverride)])
  const completed = withDataOnVolume(withDefaultListeners(properties, environment), environment)
  const secured = withImageSecurity(completed, environment, root)
  const settings = withClusterIdVariable(secured.properties, environment)
  const ofEnvironment = [
    from === null ? null : overridden(from, inFile, environment),
    withoutEffect(environment),
  ].filter((warning) => warning !== null)
  return { ...settings, warnings: [...ofEnvironment, ...secured.warnings, ...settings.warnings] }
}

/** Earlier releases ignored `KAFKA_CLUSTER_ID`, so a node that has stored another ID keeps that one. */
function withClusterIdVariable(
  properties: ReadonlyMap<string, string>,
  environment: SettingsSources['environment'],
): LoadedNodeSettings {
  const settings = settingsOf(properties, null, environment)
  const wanted = environment['KAFKA_CLUSTER_ID']?.trim() ?? ''
  if (wanted === '' || settings.config.kavkaClusterId !== null) return settings
  const stored = storedClusterId(settings.layout, settings.config.nodeId) ?? wanted
  if (stored === wanted) return settingsOf(new Map([...properties, ['kavka.cluster.id', wanted]]), null, environment)
  const warning = `Ignoring KAFKA_CLUSTER_ID=${wanted}, because this node's data belongs to cluster ${stored}. Set the variable to that ID on all nodes, or a node with an empty volume cannot join`
  return { ...settings, warnings: [warning, ...settings.warnings] }
}

function withoutEffect(environment: SettingsSources['environment']): string | null {
  const names = variablesWithoutEffect(environment)
  return names.length === 0
    ? null
    : `Ignoring variables that apply only to the JVM or to the start scripts of Kafka images: ${names.join(', ')}`
}

/** Validates properties that are already loaded. `file` is named in error messages. */
export function settingsOf(
  properties: ReadonlyMap<string, string>,
  file: string | null = null,
  environment: SettingsSources['environment'] = process.env,
): LoadedNodeSettings {
  const provided = withProvidedValues(properties, environment)
  if (!provided.ok) throw configUsageError(provided.error, file)
  const loaded = loadBrokerConfig(provided.value)
  if (!loaded.ok) throw configUsageError(loaded.error, file)
  const { config, explicit, warnings } = loaded.value
  const localHostName = hostname()
  const plain = layoutOf(config, localHostName)
  const stored = plain.ok ? storedHostOf(plain.value) : null
  const layout = stored?.hostName === localHostName ? layoutOf(config, localHostName, stored.advertised) : plain
  if (!layout.ok) throw configUsageError(layout.error, file)
  const places = checkDataPaths(config)
  if (places.errors.length > 0) throw configUsageError(places.errors, file)
  const voters = quorumVotersOf(config, localHostName)
  const clusterId =
    config.kavkaClusterId ??
    clusterIdOnDisk(layout.value, config.nodeId) ??
    (voters.length > 0 ? clusterIdOf(voters) : UNKNOWN_CLUSTER_ID)
  return {
    config,
    explicit,
    layout: layout.value,
    clusterId,
    givenKeys: [...properties.keys()],
    standaloneZooKeeper: QUORUM_KEYS.some((key) => provided.value.get(key)?.trim())
      ? undefined
      : provided.value.get('zookeeper.connect')?.trim() || undefined,
    warnings: [...warnings, ...places.warnings],
  }
}

/**
 * Derives the cluster ID from the voter list, so that nodes with the same voters form a cluster without a format step.
 */
export function clusterIdOf(voters: readonly string[]): string {
  return createHash('sha256').update(voters.toSorted().join(',')).digest('base64url').slice(0, 22)
}

/** Parses the `key=value` argument of `--override`. */
export function parseOverride(text: string): readonly [string, string] {
  const at = text.indexOf('=')
  if (at < 1) throw new UsageError(`kavka: --override ${text} must have the form key=value`)
  return [text.slice(0, at).trim(), text.slice(at + 1).trim()]
}

function configUsageError(errors: readonly ConfigError[], file: string | null): UsageError {
  const where = file === null ? 'kavka' : `kavka: ${file}`
  return new UsageError(errors.map((error) => `${where}: ${describeConfigError(error)}`).join('\n'))
}
