/** Validates the settings in a request, and applies them to a link. Pure. */
import { clientKeys, withoutStoreFiles } from '@kavka/client'
import { isFollowedSetting } from '@kavka/controller'
import { rowsOf, validateTopicConfig } from '@kavka/kernel'
import type { AlterLinkRequest, LinkRecord } from '@kavka/protocol'
import { scopeOf } from '../source/link-scope.ts'
import { storedProperty } from '../source/stored-credentials.ts'
import { invalid } from './command.ts'

const NAME = /^[A-Za-z0-9][\w.-]{0,63}$/
const CLIENT_KEYS = new Set(rowsOf(clientKeys).map(([, { name }]) => name))
const PROPERTIES_BYTES_MAX = 1 << 20
const OPTIONS = [
  ['topicPattern', '--topics'],
  ['excludePattern', '--exclude-topics'],
  ['groupPattern', '--groups'],
  ['copiesAcls', '--no-acls'],
  ['copiesQuotas', '--no-quotas'],
  ['throttle', '--throttle'],
  ['replicationFactor', '--replication-factor'],
  ['configs', '--topic-config'],
] as const

export function newLink(request: AlterLinkRequest): LinkRecord {
  const name = request.action === 'check' ? 'check' : request.name
  if (!NAME.test(name))
    throw invalid(
      'A link name has 1 to 64 letters, digits, dots, hyphens and underscores, and starts with a letter or digit',
    )
  const defaults = {
    topicPattern: '.*',
    excludePattern: '',
    groupPattern: '.*',
    copiesAcls: true,
    copiesQuotas: true,
    throttle: 0,
    replicationFactor: 0,
    configs: [],
    properties: [],
  }
  return withSettings(
    {
      ...defaults,
      linkId: request.commandId,
      name,
      version: 0,
      state: 'active',
      sourceClusterId: '',
      isReversed: request.action === 'reverse',
    },
    request,
  )
}

export function withSettings(link: LinkRecord, request: AlterLinkRequest): LinkRecord {
  const changed = {
    ...link,
    // Keeping some properties would let a user send the stored credentials to another address.
    properties: request.properties === null ? link.properties : storedProperties(request.properties),
    topicPattern: request.topicPattern ?? link.topicPattern,
    excludePattern: request.excludePattern ?? link.excludePattern,
    groupPattern: request.groupPattern ?? link.groupPattern,
    copiesAcls: request.copiesAcls < 0 ? link.copiesAcls : request.copiesAcls > 0,
    copiesQuotas: request.copiesQuotas < 0 ? link.copiesQuotas : request.copiesQuotas > 0,
    throttle: request.throttle < 0 ? link.throttle : Math.min(request.throttle, Number.MAX_SAFE_INTEGER),
    replicationFactor: request.replicationFactor < 0 ? link.replicationFactor : request.replicationFactor,
    configs: request.configs?.map(({ name, value }) => ({ name, value })) ?? link.configs,
  }
  for (const { name, value } of changed.configs) {
    const problem = validateTopicConfig(name, value)
    if (problem !== null) throw invalid(problem)
    if (isFollowedSetting(name))
      throw invalid(`A link cannot set ${name}, because it copies this setting from the source`)
  }
  try {
    scopeOf(changed)
  } catch (error) {
    throw invalid(`Invalid regular expression (RE2 syntax; .* matches all names): ${(error as Error).message}`)
  }
  return changed
}

/** A comparison of the properties would reveal whether a guessed password is right, so they are left out. */
export function changedOptions(link: LinkRecord, request: AlterLinkRequest): string[] {
  const changed = withSettings(link, { ...request, properties: null })
  return OPTIONS.flatMap(([key, option]) => (JSON.stringify(changed[key]) === JSON.stringify(link[key]) ? [] : option))
}

function storedProperties(properties: NonNullable<AlterLinkRequest['properties']>): LinkRecord['properties'] {
  const known = properties.filter(({ name }) => CLIENT_KEYS.has(name))
  if (known.reduce((sum, { value }) => sum + value.length, 0) > PROPERTIES_BYTES_MAX)
    throw invalid('The client properties for the source exceed 1 MiB')
  return known.map(({ name, value }) => {
    const text = value.toString()
    // A user must not make the brokers read their own files, or present their own certificates.
    const namesStore = name.endsWith('.location') || (name === 'sasl.jaas.config' && withoutStoreFiles(text) !== text)
    if (namesStore || (name.endsWith('.url') && !/^https?:\/\//.test(text)))
      throw invalid(
        `A link cannot use ${name} with a file. \`kavka link\` sends the content of key and trust stores, and an OAuth token endpoint must use HTTP or HTTPS`,
      )
    return storedProperty(name, text)
  })
}
