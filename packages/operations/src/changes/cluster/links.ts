/** Creates, changes, pauses, resumes and deletes cluster links. The brokers plan the cutovers themselves. */
import { nullIfFailed } from '@kavka/client'
import { formatBytes } from '@kavka/kernel'
import type { AlterLinkRequest, LinkCheck, LinkResults, LinkStatus } from '@kavka/protocol'
import { alterLink, describeLinks } from '../../admin/links.ts'
import { counted, enumerated } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal } from '../plan.ts'

type Action = 'create' | 'set' | 'pause' | 'resume' | 'delete'
type Fields = Partial<AlterLinkRequest>

export interface LinkChange<Chosen extends Action = Action> {
  readonly action: Chosen
  readonly name: string
  /** Null and -1 keep a setting. `properties` holds the credentials of the source. */
  readonly fields?: Fields
}

export interface LinkEvidence {
  /** Null if they could not be read. */
  readonly links: readonly LinkStatus[] | null
  readonly check: LinkCheck | null
  /** A broker's view of the links can lag, so only a preview predicts the errors of the link's runner. */
  readonly isShown: boolean
}

const VERBS = { create: 'Create', set: 'Change', pause: 'Pause', resume: 'Resume', delete: 'Delete' } as const

export function linkChange<Chosen extends Action>(): Change<
  LinkChange<Chosen>,
  LinkEvidence,
  LinkChange<Chosen>,
  LinkResults[Chosen]
> {
  return {
    async read(client, { action, fields = {} }, isShown) {
      const [links, check] = await Promise.all([
        describeLinks(client).catch(nullIfFailed),
        isShown && action === 'create' ? alterLink(client, 'check', fields) : null,
      ])
      return { links, check, isShown }
    },

    plan(input, { links, check, isShown }) {
      const { action, name, fields: { properties: _, ...fields } = {} } = input
      const link = links?.find((one) => one.name === name) ?? null
      const refusal = isShown && links !== null ? refusalOf(input, link) : null
      const effects = check === null ? (link === null ? [] : [...effectsOf(input, link)]) : creationOf(check)
      return {
        summary: `${VERBS[action]} link ${name}`,
        targets: link === null ? [] : [{ type: 'link', name, id: `${link.sourceClusterId} ${link.state}` }],
        effects: refusal === null ? effects : [],
        unknown: links === null ? ['The existing links could not be read.'] : [],
        refusals: refusal === null ? [] : [refusal],
        steps: { action, name, fields },
      }
    },

    apply: (client, { action, name, fields }, input) =>
      alterLink(client, action, { name, ...fields, properties: input.fields?.properties ?? null }),
  }
}

function refusalOf({ action, name }: LinkChange, link: LinkStatus | null): Refusal | null {
  if (action === 'create') return link && { code: 'DUPLICATE_RESOURCE', text: `Link ${name} already exists.` }
  if (link === null) return { code: 'RESOURCE_NOT_FOUND', text: `Link ${name} does not exist.` }
  if (action === 'delete' && linkedTopics(link).length > 0) {
    const text = `Link ${name} still has read-only topics. Run \`kavka link promote ${name}\` or \`kavka link failover ${name}\` first.`
    return { code: 'POLICY_VIOLATION', text }
  }
  if (link.state !== 'ended' || action === 'delete' || action === 'set') return null
  return {
    code: 'INVALID_REQUEST',
    text: `Link ${name} has ended, because all its topics were promoted or failed over.`,
  }
}

function linkedTopics({ topics }: LinkStatus): string[] {
  return topics.filter(({ state }) => state === 'linked').map(({ name }) => name)
}

function creationOf({ sourceClusterId, topics, groups, acls, quotas, findings }: LinkCheck): Effect[] {
  const names = topics.filter(({ obstacle }) => obstacle === null).map(({ name }) => name)
  const text = `Copies ${counted(names.length, 'topic')} of cluster ${sourceClusterId}${names.length > 0 ? `: ${enumerated(names)}` : ''}. Linked topics are read-only.`
  return [
    { kind: 'creates', text, count: names.length },
    ...Object.entries({ group: groups, ACL: acls, quota: quotas }).flatMap(([noun, count]): Effect[] =>
      count === null || count === 0 ? [] : [{ kind: 'creates', text: `Copies ${counted(count, noun)}.`, count }],
    ),
    ...findings
      .filter(({ level }) => level === 'error' || level === 'warning')
      .map(({ message }): Effect => ({ kind: 'affects', text: message })),
  ]
}

function* effectsOf({ action, fields = {} }: LinkChange, link: LinkStatus): Iterable<Effect> {
  const topics = counted(linkedTopics(link).length, 'topic')
  if (action === 'set') yield* settingEffects(fields, link)
  else if (action === 'pause' && link.state === 'active')
    yield {
      kind: 'changes',
      text: `Stops copying ${topics}. Records that the source deletes meanwhile are not copied.`,
    }
  else if (action === 'resume' && link.state === 'paused')
    yield { kind: 'changes', text: `Continues copying ${topics}.` }
  else if (action === 'delete') {
    const text = `Deletes the link and keeps its ${counted(link.topics.length, 'topic')}. A return to Kafka with \`kavka link return-offsets\` needs the link.`
    yield { kind: 'deletes', text }
  }
}

function* settingEffects(fields: Fields, link: LinkStatus): Iterable<Effect> {
  const changes = (text: string): Effect => ({ kind: 'changes', text })
  const patterns = { topicPattern: 'topics', excludePattern: 'excluded topics', groupPattern: 'groups' } as const
  for (const key of Object.keys(patterns) as (keyof typeof patterns)[])
    if ((fields[key] ?? link[key]) !== link[key])
      yield changes(`Changes the pattern for ${patterns[key]} from '${link[key]}' to '${fields[key]}'.`)
  for (const [key, what] of [
    ['copiesAcls', 'ACLs and SCRAM users'],
    ['copiesQuotas', 'quotas'],
  ] as const)
    if (fields[key] === Number(!link[key])) yield changes(`${link[key] ? 'Stops' : 'Starts'} copying ${what}.`)
  const { throttle = -1, replicationFactor = -1, configs, properties } = fields
  const rateOf = (bytes: number): string => (bytes === 0 ? 'unlimited' : `${formatBytes(bytes)}/s`)
  if (throttle >= 0 && throttle !== link.throttle)
    yield changes(`Changes the throttle from ${rateOf(link.throttle)} to ${rateOf(throttle)}.`)
  if (replicationFactor >= 0)
    yield changes(
      `New linked topics get ${replicationFactor === 0 ? "the source's replication factor" : `replication factor ${replicationFactor}`}.`,
    )
  for (const { name, value } of configs ?? []) yield changes(`New linked topics get ${name}=${value}.`)
  const servers = properties?.find(({ name }) => name === 'bootstrap.servers')?.value?.toString()
  if (servers !== undefined) yield changes(`Replaces the connection settings, and connects to ${servers}.`)
}
