/** Writes the state of a cluster in the format of `kavka apply`. Pure. Applying the result changes nothing. */
import { Document, isScalar, visit } from 'yaml'
import type { Acl, Quota } from '@kavka/client'
import { aclPrincipalOf, withUnit } from '@kavka/operations'
import { isTopicName } from '@kavka/protocol'
import { isThrottle, MIN_ISR } from './cluster-state.ts'
import type { ClusterState, Overrides, TopicState } from './cluster-state.ts'
import { DLQ_ENABLE, DLQ_TOPIC } from './declaration.ts'
import { RESOURCE_KEYS, SHORT_FORMS } from './file/acl-forms.ts'
import { DEFAULT_ENTITY } from './file/format.ts'
import { SEVERAL_VALUES } from './file/shape.ts'

type Mapping = Readonly<Record<string, unknown>>

const ENTITY_KEYS: Readonly<Record<string, string>> = { user: 'user', 'client-id': 'clientId', ip: 'ip' }
const FLOW_WIDTH_MAX = 80

export function exportContent(state: ClusterState, schemas: Iterable<readonly [string, Mapping]>): Mapping {
  const queues = [...state.groups].filter(([, config]) => config.keys().some((key) => /^(share|errors)\./.test(key)))
  const isOfUser = ({ entity: [first, second] }: Quota): boolean =>
    first?.type === 'user' && first.name !== null && first.name !== '*' && second === undefined
  // A file cannot tell the name `<default>` from the default entity, so that quota is left out and stays as it is.
  const others = state.quotas.filter((one) => !isOfUser(one) && one.entity.every(({ name }) => name !== DEFAULT_ENTITY))
  return withoutEmpty({
    topics: sorted(Array.from(state.topics, ([name, topic]) => [name, topicContent(topic)])),
    schemas: sorted(schemas),
    queues: sorted(queues.map(([name, config]) => [name, queueContent(config, state)])),
    users: usersContent(state, state.quotas.filter(isOfUser)),
    quotas: others
      .map(({ entity, values }) => ({
        ...Object.fromEntries(entity.map(({ type, name }) => [ENTITY_KEYS[type] ?? type, name ?? DEFAULT_ENTITY])),
        ...withUnits(Object.entries(values)),
      }))
      .toSorted((a, b) => order(JSON.stringify(a), JSON.stringify(b))),
  })
}

/** `notes` become a comment at the top. */
export function exportText(content: Mapping, notes: readonly string[]): string {
  const document = new Document(content, { aliasDuplicateObjects: false })
  visit(document, {
    Scalar(key, node) {
      if (key === 'key' && node.value === '<<') node.type = 'QUOTE_DOUBLE'
    },
    Seq(_key, node) {
      node.flow = node.items.every((item) => isScalar(item)) && node.items.join(', ').length <= FLOW_WIDTH_MAX
    },
  })
  const text = document.toString({ lineWidth: 0, flowCollectionPadding: false, blockQuote: 'literal' })
  const comment = notes.map((note) => `# ${note.replaceAll(/[\r\n]/g, ' ')}\n`).join('')
  return comment + text.replaceAll(/\n(?=[a-z]+:\n)/g, '\n\n')
}

function topicContent({ replicaCounts, config, hasLoweredMinIsr }: TopicState): Mapping {
  const own = [...config].filter(([key]) => !isThrottle(key) && !(key === MIN_ISR && hasLoweredMinIsr))
  return withoutEmpty({
    partitions: replicaCounts.length,
    replicas: new Set(replicaCounts).size === 1 ? replicaCounts[0] : undefined,
    config: withUnits(own),
  })
}

/** `deadLetterTopic` would create or enable the topic, so it stands only for one that is ready. */
function queueContent(config: Overrides, { topics }: ClusterState): Mapping {
  const topic = config.get(DLQ_TOPIC) ?? ''
  const isReady = topics.get(topic)?.config.get(DLQ_ENABLE) === 'true'
  return withoutEmpty({
    deadLetterTopic: isReady ? topic : undefined,
    config: withUnits([...config].filter(([key]) => !isReady || key !== DLQ_TOPIC)),
  })
}

function usersContent({ acls, users }: ClusterState, quotas: readonly Quota[]): Mapping {
  const aclsOf = Map.groupBy(acls ?? [], ({ principal }) => principal)
  const quotaOf = new Map(quotas.map(({ entity, values }) => [`User:${entity[0]!.name}`, values]))
  const principals = new Set([...aclsOf.keys(), ...quotaOf.keys(), ...users.map(({ user }) => `User:${user}`)])
  // A principal whose type a file cannot spell, such as one with a digit, is left out and so stays as it is.
  const spellable = [...principals].filter((one) => aclPrincipalOf(one) === one)
  return sorted(
    spellable.map((principal) => {
      const name = principal.slice('User:'.length)
      const quota = withUnits(Object.entries(quotaOf.get(principal) ?? {}))
      const content = withoutEmpty({ ...aclsContent(aclsOf.get(principal) ?? []), quota })
      return [name !== '' && aclPrincipalOf(name) === principal ? name : principal, content]
    }),
  )
}

function aclsContent(acls: readonly Acl[]): Mapping {
  const short = Object.fromEntries(Object.keys(SHORT_FORMS).map((key) => [key, [] as string[]]))
  const long: Mapping[] = []
  const groups = Map.groupBy(acls, (acl) =>
    JSON.stringify([acl.resourceType, acl.resourceName, acl.patternType, acl.permission, acl.host]),
  )
  for (const [, same] of [...groups].toSorted(([a], [b]) => order(a, b))) {
    const { resourceType, resourceName, patternType, permission, host } = same[0]!
    const name = patternType === 'PREFIXED' ? `${resourceName}*` : resourceName
    const isLiteral = patternType === 'LITERAL' && name.length > 1 && name.endsWith('*')
    const isName = resourceType !== 'TOPIC' || name === '*' || isTopicName(name.replace(/\*$/, 'x'))
    const all = new Set(same.map(({ operation }) => operation))
    const rest = new Set(all)
    for (const [key, form] of Object.entries(SHORT_FORMS)) {
      const fits = permission === 'ALLOW' && host === '*' && !isLiteral && isName && form.type === resourceType
      if (!fits || !form.operations.every((one) => all.has(one))) continue
      short[key]!.push(name)
      for (const one of form.operations) rest.delete(one)
    }
    if (rest.size === 0) continue
    const [resourceKey] = Object.entries(RESOURCE_KEYS).find(([, type]) => type === resourceType) ?? []
    long.push({
      [permission.toLowerCase()]: Array.from(rest, (one) => one.toLowerCase()).toSorted(),
      ...(resourceKey === undefined ? { cluster: true } : { [resourceKey]: SEVERAL_VALUES.test(name) ? [name] : name }),
      ...(host === '*' ? {} : { host }),
      ...(isLiteral ? { literal: true } : {}),
    })
  }
  return { ...short, acls: long }
}

function withUnits(values: readonly (readonly [string, string | number])[]): Mapping {
  return sorted(
    values.map(([key, given]) => {
      const [text, number] = [String(given), Number(given)]
      const short = withUnit(key, text)
      if (short !== text) return [key, short]
      if (text === 'true' || text === 'false') return [key, text === 'true']
      return [key, String(number) === text && Number.isFinite(number) ? number : text]
    }),
  )
}

function sorted(entries: Iterable<readonly [string, unknown]>): Mapping {
  return Object.fromEntries([...entries].toSorted(([a], [b]) => order(a, b)))
}

function order(one: string, other: string): number {
  return one < other ? -1 : 1
}

function withoutEmpty(mapping: Mapping): Mapping {
  return Object.fromEntries(
    Object.entries(mapping).filter(
      ([, value]) => value !== undefined && (typeof value !== 'object' || Object.keys(value!).length > 0),
    ),
  )
}
