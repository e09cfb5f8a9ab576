/** Compares a declaration with the state of a cluster. Pure. */
import type { Acl, NewTopic } from '@kavka/client'
import { similarNames } from '@kavka/kernel'
import type { AnyConfigKey } from '@kavka/kernel'
import { aclKey, aclProblem, quotaEntityKey } from '@kavka/operations'
import type { QuotaAlteration, Refusal, ResourceSettings } from '@kavka/operations'
import { ConfigResourceType } from '@kavka/protocol'
import { isReservedTopic, isThrottle, MIN_ISR } from './cluster-state.ts'
import type { ClusterState, Overrides } from './cluster-state.ts'
import { DLQ_ENABLE, DLQ_TOPIC } from './declaration.ts'
import type { Declaration, DeclaredTopic, Settings } from './declaration.ts'
import { GROUP_KEYS, TOPIC_KEYS } from './file/format.ts'
import type { Located } from './file/shape.ts'

interface Count {
  readonly name: string
  readonly count: number
}

export interface Differences {
  readonly newTopics: NewTopic[]
  readonly deletedTopics: string[]
  readonly partitions: Count[]
  readonly replicas: Count[]
  /** Topics come first, so that a queue finds its dead-letter topic enabled. */
  readonly settings: ResourceSettings[]
  readonly newAcls: Acl[]
  readonly deletedAcls: Acl[]
  readonly deletedUsers: string[]
  readonly quotas: QuotaAlteration[]
  readonly refusals: Refusal[]
}

const TOPIC_KEY_BY_NAME = new Map(TOPIC_KEYS.map((key) => [key.name, key]))
const GROUP_KEY_BY_NAME = new Map(GROUP_KEYS.map((key) => [key.name, key]))
const NO_OVERRIDES: Overrides = new Map()

/** Passwords and schemas cannot be compared without requests, so they are not part of the result. */
export function compare(declaration: Declaration, state: ClusterState): Differences {
  const found: Differences = {
    newTopics: [],
    deletedTopics: [],
    partitions: [],
    replicas: [],
    settings: [],
    newAcls: [],
    deletedAcls: [],
    deletedUsers: [],
    quotas: [],
    refusals: [],
  }
  compareTopics(declaration, state, found)
  compareQueues(declaration, state, found)
  compareUsers(declaration, state, found)
  compareQuotas(declaration, state, found)
  return found
}

export function refusalAt({ at }: Located, code: Refusal['code'], text: string): Refusal {
  return { code, text: `${at}: ${text}` }
}

function compareTopics({ topics, queues }: Declaration, state: ClusterState, found: Differences): void {
  const declaredQueues = new Set(queues.map(({ name }) => name))
  const otherQueues = [...state.groups].filter(([name]) => !declaredQueues.has(name))
  const queueOfTopic = new Map(otherQueues.map(([name, config]) => [config.get(DLQ_TOPIC), name]))
  const implied = new Map(queues.flatMap(({ deadLetterTopic: name, at }) => (name === undefined ? [] : [[name, at]])))
  const declaredNames = new Set(topics.map(({ name }) => name))
  for (const topic of topics) {
    const enabling = implied.has(topic.name) && !topic.config.some(({ name }) => name === DLQ_ENABLE)
    const config = enabling ? [...topic.config, { name: DLQ_ENABLE, value: 'true', at: topic.at }] : topic.config
    const disabling = config.find(({ name, value }) => name === DLQ_ENABLE && value.toLowerCase() === 'false')
    if (disabling !== undefined && implied.has(topic.name))
      found.refusals.push(refusalAt(disabling, 'INVALID_CONFIG', `it is the DLQ topic of ${implied.get(topic.name)}.`))
    if (topic.isDeleted && state.topics.has(topic.name) && queueOfTopic.has(topic.name)) {
      const text = `it is the DLQ topic of queue ${queueOfTopic.get(topic.name)}, which would stop delivering. Declare that queue without it.`
      found.refusals.push(refusalAt(topic, 'POLICY_VIOLATION', text))
    }
    compareTopic({ ...topic, config }, (key) => key === DLQ_ENABLE && queueOfTopic.has(topic.name), state, found)
  }
  // A dead-letter topic that is not declared keeps all its other settings.
  for (const [name, at] of implied) {
    const config = [{ name: DLQ_ENABLE, value: 'true', at }]
    if (!declaredNames.has(name)) compareTopic({ name, at, config, isDeleted: false }, () => true, state, found)
  }
}

function compareTopic(topic: DeclaredTopic, isKept: (key: string) => boolean, state: ClusterState, found: Differences) {
  const { name, partitions, replicas } = topic
  const current = state.topics.get(name)
  if (isReservedTopic(name, state))
    return void found.refusals.push(refusalAt(topic, 'INVALID_TOPIC_EXCEPTION', 'the cluster manages this topic.'))
  if (topic.isDeleted && current !== undefined) found.deletedTopics.push(name)
  if (topic.isDeleted) return
  const keepsMinIsr = current?.hasLoweredMinIsr === true && (replicas?.count ?? 2) === 2
  const configs = changedSettings(topic.config, current?.config ?? NO_OVERRIDES, TOPIC_KEY_BY_NAME, found, (key) => {
    return isThrottle(key) || (key === MIN_ISR && keepsMinIsr) || isKept(key)
  })
  if (current === undefined) {
    const given = configs as Record<string, string>
    return void found.newTopics.push({
      name,
      partitions: partitions?.count,
      replicationFactor: replicas?.count,
      configs: given,
    })
  }
  const count = current.replicaCounts.length
  if (partitions !== undefined && partitions.count > count) found.partitions.push({ name, count: partitions.count })
  if (partitions !== undefined && partitions.count < count) {
    const text = `topic ${name} has ${count} partitions, and partitions cannot be removed. Declare ${count} or more, or use a new topic.`
    found.refusals.push(refusalAt(partitions, 'INVALID_PARTITIONS', text))
  }
  if (replicas !== undefined && current.replicaCounts.some((one) => one !== replicas.count))
    found.replicas.push({ name, count: replicas.count })
  if (Object.keys(configs).length > 0) found.settings.push({ type: ConfigResourceType.TOPIC, name, configs })
}

function compareQueues({ queues }: Declaration, state: ClusterState, found: Differences): void {
  for (const queue of queues) {
    const current = state.groups.get(queue.name) ?? NO_OVERRIDES
    const configs = changedSettings(queue.config, current, GROUP_KEY_BY_NAME, found, () => false)
    const topic = configs[DLQ_TOPIC]
    if (topic && !topic.startsWith(state.deadLetterPrefix)) {
      const text = `the name of a DLQ topic must start with '${state.deadLetterPrefix}' (errors.deadletterqueue.topic.name.prefix).`
      found.refusals.push(refusalAt(queue, 'INVALID_CONFIG', text))
    }
    if (Object.keys(configs).length > 0)
      found.settings.push({ type: ConfigResourceType.GROUP, name: queue.name, configs })
  }
}

/** Only a changed value is checked, because another product or version may store what Kavka does not accept. */
function changedSettings(
  wanted: Settings,
  current: Overrides,
  keys: ReadonlyMap<string, AnyConfigKey>,
  { refusals }: Differences,
  isKept: (key: string) => boolean,
): Record<string, string | null> {
  const changed = new Map<string, string | null>()
  for (const name of current.keys()) if (!isKept(name)) changed.set(name, null)
  for (const setting of wanted) {
    const [{ name, value }, key] = [setting, keys.get(setting.name)]
    const before = current.get(name)
    changed.delete(name)
    if (before !== undefined && canonical(key, before) === canonical(key, value)) continue
    const problem = settingProblem(name, value, keys)
    if (problem === null) changed.set(name, value)
    else refusals.push(refusalAt(setting, 'INVALID_CONFIG', problem))
  }
  return Object.fromEntries(changed)
}

/** A key that resembles no known key is left to the cluster. */
function settingProblem(name: string, value: string, keys: ReadonlyMap<string, AnyConfigKey>): string | null {
  const key = keys.get(name)
  if (key === undefined) {
    const near = similarNames(name, [...keys.keys()])
    return near.length === 0 ? null : `unknown setting. Did you mean ${near.join(' or ')}?`
  }
  const parsed = key.parse(value)
  const problem = parsed.ok ? key.refusal(value) : parsed.error
  return problem === null ? null : `invalid value '${value}': ${problem}.`
}

/** Brokers report values in their own spelling, such as `0.5` for `.50`. */
function canonical(key: AnyConfigKey | undefined, text: string): string {
  const parsed = key?.parse(text)
  return (parsed?.ok === true ? key!.format(parsed.value) : null) ?? text.trim()
}

function compareUsers({ users }: Declaration, state: ClusterState, found: Differences): void {
  const aclsOf = Map.groupBy(state.acls ?? [], ({ principal }) => principal)
  const stored = new Set(state.users.map(({ user }) => user))
  for (const user of users) {
    const current = new Map((aclsOf.get(user.principal) ?? []).map((acl) => [aclKey(acl), acl]))
    const wanted = new Map(user.acls.map((acl) => [aclKey(acl), acl]))
    const problems = new Set<string>()
    for (const [key, acl] of wanted) {
      const problem = current.has(key) ? undefined : aclProblem(acl)
      if (problem === null) found.newAcls.push(acl)
      else if (problem !== undefined) problems.add(problem)
    }
    for (const problem of problems) found.refusals.push(refusalAt(user, 'INVALID_REQUEST', problem))
    for (const [key, acl] of current) if (!wanted.has(key)) found.deletedAcls.push(acl)
    if (user.isDeleted && user.name !== null && stored.has(user.name)) found.deletedUsers.push(user.name)
  }
}

function compareQuotas({ quotas }: Declaration, state: ClusterState, found: Differences): void {
  const existing = new Map(state.quotas.map(({ entity, values }) => [quotaEntityKey(entity), values]))
  for (const { entity, values: wanted } of quotas) {
    const current = existing.get(quotaEntityKey(entity)) ?? {}
    const keys = Object.keys({ ...current, ...wanted }).filter((key) => current[key] !== wanted[key])
    const values = Object.fromEntries(keys.map((key) => [key, wanted[key] ?? null]))
    if (keys.length > 0) found.quotas.push({ entity, values })
  }
}
