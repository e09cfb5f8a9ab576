/** Reads everything that `kavka export` writes, and says what it leaves out. */
import {
  ClientError,
  describeQuotas,
  listGroups,
  listUsers,
  noneIfFailed,
  UnsupportedVersionError,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { describeLinks, listed } from '@kavka/operations'
import { referencedSubject } from '@kavka/schemas'
import { inBatches, path } from '../registry/registry-client.ts'
import type { RegistryClient } from '../registry/registry-client.ts'
import { errorMessageOf } from '../session/failures.ts'
import { UsageError } from '../usage-error.ts'
import { configuredGroups, isReservedTopic, readAcls, readGroups, readRules, readTopics } from './cluster-state.ts'
import { exportContent, exportText } from './export-content.ts'

export interface Exported {
  readonly content: unknown
  readonly text: string
  /** What could not be read. The text has them as comments. */
  readonly gaps: readonly string[]
}

const STREAMS_SUFFIX = /.-(changelog|repartition)$|-subscription-(registration|response)(-\d+)?-topic$/i

export async function exportCluster(client: KafkaClient, registry: () => Promise<RegistryClient>): Promise<Exported> {
  const [gaps, denied]: [string[], string[]] = [[], []]
  const onDenied = (resource: string): void => void denied.push(resource)
  const gap = (section: string) => (error: unknown) => {
    if (!(error instanceof ClientError || error instanceof UsageError)) throw error
    gaps.push(`The ${section} are not exported: ${errorMessageOf(error).replace(/^kavka: /, '')}`)
    return null
  }
  const [rules, all, groupNames, access, schemas, applications, links] = await Promise.all([
    readRules(client),
    readTopics(client, 'all', onDenied),
    configuredGroups(client).catch((error) => (error instanceof UnsupportedVersionError ? [] : gap('queues')(error))),
    // A user that was exported without its ACLs or its quotas would lose them.
    Promise.all([readAcls(client), listUsers(client), describeQuotas(client, [])]).catch(gap('users and quotas')),
    registry().then(latestSchemas).catch(gap('schemas')),
    listGroups(client).catch(noneIfFailed),
    describeLinks(client).catch(noneIfFailed),
  ])
  const groups = await readGroups(client, groupNames ?? [], onDenied)
  if (denied.length > 0) gaps.push(`Failed to read ${listed(denied)}. These are not exported.`)
  const linked = new Set(
    links.flatMap(({ topics }) => topics.flatMap((one) => (one.state === 'linked' ? one.name : []))),
  )
  const isOfApplication = (name: string): boolean =>
    STREAMS_SUFFIX.test(name) &&
    applications.some(
      ({ groupId }) => name.startsWith(`${groupId}-`) && STREAMS_SUFFIX.test(name.slice(groupId.length + 1)),
    )
  const managed = new Set(all.keys().filter((name) => linked.has(name) || isOfApplication(name)))
  const topics = new Map(all.entries().filter(([name]) => !isReservedTopic(name, rules) && !managed.has(name)))
  const [acls, users, quotas] = access ?? [null, [], []]
  const content = exportContent({ ...rules, topics, groups, acls, users, quotas }, schemas ?? [])
  const notes = [
    ...gaps,
    ...(managed.size === 0 ? [] : [`Left to their streams application or cluster link: ${listed([...managed])}`]),
    ...(users.length === 0 ? [] : ['Passwords are not exported. To declare one, add: password: {env: VARIABLE}']),
  ]
  return { content, text: exportText(content, notes), gaps }
}

async function latestSchemas(registry: RegistryClient) {
  const subjects = await registry.list<string>('/subjects?deleted=false')
  const found = await inBatches(subjects, async (subject) => ({
    ...(await registry.version(subject, 'latest')),
    subject,
    config: await registry.find<{ compatibilityLevel?: string }>('GET', path`/config/${subject}`),
  }))
  const latest = new Map(found.map(({ subject, version }) => [subject, version]))
  return found.map(({ subject, schema, schemaType: type = 'AVRO', references = [], config }) => {
    // Without a version, the reference also works in a registry that numbers its versions differently.
    const targets = references.map(({ name, ...target }) => {
      const isLatest = latest.get(referencedSubject(target.subject, subject)) === target.version
      return [name, isLatest ? { subject: target.subject } : target]
    })
    const content = {
      type,
      ...(config?.compatibilityLevel === undefined ? {} : { compatibility: config.compatibilityLevel }),
      ...(targets.length === 0 ? {} : { references: Object.fromEntries(targets) as unknown }),
      schema,
    }
    return [subject, content] as const
  })
}
