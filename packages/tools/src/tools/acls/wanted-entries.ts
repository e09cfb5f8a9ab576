/** Derives the resources and ACL entries from a `kafka-acls` command line. */
import type { AclOperation, AclResourceType } from '@kavka/client'
import { OptionError } from '../../options/parse-options.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { readOperation } from './names.ts'
import type { Entry, Pattern } from './names.ts'
import type { aclsOptions } from './options.ts'

type Options = ParsedOptions<typeof aclsOptions>

export interface WantedEntries {
  readonly pattern: Pattern
  readonly entries: readonly Entry[]
}

const CLUSTER: Pattern = { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', patternType: 'LITERAL' }

/** Returns the named resources, ordered by type. */
export function patternsOf(options: Options): Pattern[] {
  const patternType = options.value('resource-pattern-type')
  const named = (
    option: 'topic' | 'group' | 'transactional-id' | 'delegation-token' | 'user-principal',
    type: AclResourceType,
  ): Pattern[] => {
    return options.values(option).map((name) => ({ resourceType: type, resourceName: name.trim(), patternType }))
  }
  const isAboutCluster = patternType === 'LITERAL' && (options.has('cluster') || options.has('idempotent'))
  return [
    ...named('topic', 'TOPIC'),
    ...(isAboutCluster ? [CLUSTER] : []),
    ...named('group', 'GROUP'),
    ...named('transactional-id', 'TRANSACTIONAL_ID'),
    ...named('delegation-token', 'DELEGATION_TOKEN'),
    ...named('user-principal', 'USER'),
  ]
}

export function wantedEntries(options: Options): WantedEntries[] {
  if (!options.has('producer') && !options.has('consumer')) {
    const entries = entriesFor(options, options.values('operation').map(readOperation))
    return patternsOf(options).map((pattern) => ({ pattern, entries }))
  }
  const wanted = [
    ...(options.has('producer') ? producerEntries(options) : []),
    ...(options.has('consumer') ? consumerEntries(options) : []),
  ]
  return joined(wanted)
}

function producerEntries(options: Options): WantedEntries[] {
  const patterns = patternsOf(options)
  const ofKind = (kind: AclResourceType, ...names: readonly AclOperation[]): WantedEntries[] =>
    forKind(options, patterns, kind, names)
  return [
    ...ofKind('TOPIC', 'WRITE', 'DESCRIBE', 'CREATE'),
    ...ofKind('TRANSACTIONAL_ID', 'WRITE', 'DESCRIBE'),
    ...(options.has('idempotent') ? [{ pattern: CLUSTER, entries: entriesFor(options, ['IDEMPOTENT_WRITE']) }] : []),
  ]
}

function consumerEntries(options: Options): WantedEntries[] {
  const patterns = patternsOf(options)
  return [
    ...forKind(options, patterns, 'TOPIC', ['READ', 'DESCRIBE']),
    ...forKind(options, patterns, 'GROUP', ['READ']),
  ]
}

function forKind(
  options: Options,
  patterns: readonly Pattern[],
  kind: AclResourceType,
  names: readonly AclOperation[],
): WantedEntries[] {
  const entries = entriesFor(options, names)
  return patterns.filter((pattern) => pattern.resourceType === kind).map((pattern) => ({ pattern, entries }))
}

/** Merges the entries of each resource, because `--producer` and `--consumer` apply to the same topics. */
function joined(wanted: readonly WantedEntries[]): WantedEntries[] {
  const byPattern = new Map<string, WantedEntries>()
  for (const { pattern, entries } of wanted) {
    const key = JSON.stringify(pattern)
    const all = [...(byPattern.get(key)?.entries ?? []), ...entries]
    byPattern.set(key, { pattern, entries: [...new Map(all.map((entry) => [JSON.stringify(entry), entry])).values()] })
  }
  return [...byPattern.values()]
}

function entriesFor(options: Options, operations: readonly AclOperation[]): Entry[] {
  return [
    ...crossed(options.values('allow-principal'), options.values('allow-host'), operations, 'ALLOW'),
    ...crossed(options.values('deny-principal'), options.values('deny-host'), operations, 'DENY'),
  ]
}

function crossed(
  principals: readonly string[],
  hosts: readonly string[],
  operations: readonly AclOperation[],
  permission: Entry['permission'],
): Entry[] {
  const from = hosts.length === 0 ? ['*'] : hosts.map((host) => host.trim())
  return principals.map(checkedPrincipal).flatMap((principal) => {
    return operations.flatMap((operation) => from.map((host) => ({ principal, host, operation, permission })))
  })
}

export function checkedPrincipal(text: string): string {
  const principal = text.trim()
  if (/^[^:]+:./.test(principal)) return principal
  throw new OptionError(`expected a string in format principalType:principalName but got ${principal}`)
}
