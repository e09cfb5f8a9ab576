/** Applies random files to random clusters. A model of this test, not the comparison, says what must follow. */
import * as fc from 'fast-check'
import { stringify } from 'yaml'
import {
  alterConfigs,
  alterQuotas,
  createAcls,
  createTopics,
  describeQuotas,
  KafkaClient,
  listAcls,
} from '@kavka/client'
import type { Acl, NewTopic } from '@kavka/client'
import { applyChange, planChange } from '@kavka/operations'
import type { QuotaAlteration, ResourceSettings } from '@kavka/operations'
import { ConfigResourceType } from '@kavka/protocol'
import { startCluster } from '../testing.ts'
import { UsageError } from '../usage-error.ts'
import { applyFilesChange } from './apply-change.ts'
import { readGroups, readTopics } from './cluster-state.ts'
import { exportCluster } from './export-cluster.ts'
import { declarationIn } from './file/load.ts'

/** One entry for each thing that a file can change, such as `topic a retention.ms`. */
type Facts = Map<string, string>

const PLAIN: Readonly<Record<string, string>> = { '1h': '3600000', '2MiB': '2097152' }
const optional = { requiredKeys: [] as never[], noNullPrototype: true }
const some = <Value>(names: readonly string[], value: fc.Arbitrary<Value>) =>
  fc.dictionary(fc.constantFrom(...names), value, { maxKeys: names.length, noNullPrototype: true })
const topicNames = fc.subarray(['a', 'b', 'a*'])
const topicConfig = fc.record(
  {
    'retention.ms': fc.constantFrom('1h', '-1'),
    'segment.bytes': fc.constant('2MiB'),
    'cleanup.policy': fc.constantFrom('compact', 'delete'),
  },
  optional,
)
const contents = fc.record({
  topics: some(
    ['a', 'b', 'c'],
    fc.record({ partitions: fc.integer({ min: 1, max: 3 }), config: topicConfig, delete: fc.boolean() }, optional),
  ),
  queues: some(['q', 'r'], fc.record({ config: some(['share.delivery.count.limit'], fc.constantFrom('3', '4')) })),
  users: some(
    ['u', 'v'],
    fc.record({
      produces: topicNames,
      consumes: topicNames,
      denied: topicNames,
      quota: some(['producer_byte_rate'], fc.constantFrom('2MiB', '1000')),
    }),
  ),
})
type Content = typeof contents extends fc.Arbitrary<infer Value> ? Value : never

const registry = () => Promise.reject(new UsageError('no registry'))
const inputOf = (text: string) => ({ declaration: declarationIn([['random.yaml', text]]), registry, allowErase: true })
const plain = (values: object = {}) =>
  Object.entries(values).map(([key, value]) => [key, PLAIN[value as string] ?? (value as string)] as const)
const aclFact = (acl: Acl) =>
  `acl ${acl.principal} ${acl.permission} ${acl.operation} ${acl.patternType} ${acl.resourceName}`

test('the plan equals the effect, the cluster matches the file, and another run changes nothing', async () => {
  await using cluster = await startCluster({
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'kavka.schema.registry.enable': false,
    },
  })
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap.join() })
  using _ = { [Symbol.dispose]: () => client.close() }
  let run = 0
  const property = fc.asyncProperty(contents, contents, fc.nat(6), async (initial, wanted, interruptedAt) => {
    const prefix = `run${run++}-`
    const [existing, file] = [prefixed(initial, prefix), prefixed(wanted, prefix)]
    await createDirectly(client, existing)
    const before = await factsOf(client, prefix)
    const input = inputOf(fileText(file))
    const plan = await planChange(client, applyFilesChange, input)
    const expected = modelOf(before, file)
    expect(await factsOf(client, prefix)).toEqual(before)
    expect(plan.refusals.length > 0).toBe(expected === null)
    if (expected !== null) {
      expect(predicted(before, plan.steps)).toEqual(expected)
      expect(plan.effects.length > 0).toBe(plan.steps.length > 0)
      for (const step of plan.steps.slice(0, interruptedAt)) await step.apply()
    }
    await applyChange(client, applyFilesChange, input)
    expect(await factsOf(client, prefix)).toEqual(expected ?? before)
    if (expected !== null)
      expect(await planChange(client, applyFilesChange, input)).toMatchObject({ steps: [], effects: [] })
  })
  await fc.assert(property, { numRuns: 20, endOnFailure: true })
  const exported = inputOf((await exportCluster(client, registry)).text)
  expect(exported.declaration.topics.length).toBeGreaterThan(0)
  expect(await planChange(client, applyFilesChange, exported)).toMatchObject({ steps: [], refusals: [] })
}, 60_000)

function prefixed({ topics, queues, users }: Content, prefix: string): Content {
  const renamed = <Value>(all: Record<string, Value>) =>
    Object.fromEntries(Object.entries(all).map(([name, value]) => [prefix + name, value]))
  return { topics: renamed(topics), queues: renamed(queues), users: renamed(users) }
}

function fileText({ users, ...rest }: Content): string {
  const declared = Object.entries(users).map(([name, { denied, ...user }]) => [
    name,
    { ...user, acls: denied.map((topic) => ({ deny: 'read', topic })) },
  ])
  return stringify({ ...rest, users: Object.fromEntries(declared) as unknown })
}

function aclsOf(name: string, { produces, consumes, denied }: Content['users'][string]): Acl[] {
  const on = (topics: readonly string[], permission: Acl['permission'], ...operations: Acl['operation'][]) =>
    topics.flatMap((topic) =>
      operations.map((operation): Acl => {
        const resource = {
          resourceName: topic.replace('*', ''),
          patternType: topic.endsWith('*') ? 'PREFIXED' : 'LITERAL',
        }
        return { principal: `User:${name}`, host: '*', resourceType: 'TOPIC', ...resource, operation, permission }
      }),
    )
  return [
    ...on(produces, 'ALLOW', 'WRITE', 'DESCRIBE'),
    ...on(consumes, 'ALLOW', 'READ', 'DESCRIBE'),
    ...on(denied, 'DENY', 'READ'),
  ]
}

async function createDirectly(client: KafkaClient, { topics, queues, users }: Content): Promise<void> {
  const wanted = Object.entries(topics).map(([name, { partitions, config }]) => ({
    name,
    partitions,
    configs: Object.fromEntries(plain(config)),
  }))
  if (wanted.length > 0) await createTopics(client, wanted)
  for (const [name, { config }] of Object.entries(queues))
    await alterConfigs(client, { type: ConfigResourceType.GROUP, name }, plain(config))
  for (const [name, user] of Object.entries(users)) {
    if (aclsOf(name, user).length > 0) await createAcls(client, aclsOf(name, user))
    await alterQuotas(
      client,
      [{ type: 'user', name }],
      plain(user.quota).map(([key, value]) => [key, Number(value)]),
    )
  }
}

async function factsOf(client: KafkaClient, prefix: string): Promise<Facts> {
  const facts: Facts = new Map()
  const fail = (resource: string): never => {
    throw new Error(`Failed to read ${resource}`)
  }
  for (const [name, { replicaCounts, config }] of await readTopics(
    client,
    ['a', 'b', 'c'].map((one) => prefix + one),
    fail,
  )) {
    facts.set(`topic ${name} partitions`, String(replicaCounts.length))
    for (const [key, value] of config) facts.set(`topic ${name} ${key}`, value)
  }
  for (const [name, config] of await readGroups(client, [`${prefix}q`, `${prefix}r`], fail))
    for (const [key, value] of config) facts.set(`group ${name} ${key}`, value)
  for (const acl of await listAcls(client)) facts.set(aclFact(acl), '')
  for (const { entity, values } of await describeQuotas(client, []))
    for (const [key, value] of Object.entries(values)) facts.set(`quota ${entity[0]!.name} ${key}`, String(value))
  return facts
}

function replace(facts: Facts, subject: string, values: readonly (readonly [string, string])[]): void {
  for (const key of facts.keys()) if (key.startsWith(`${subject} `)) facts.delete(key)
  for (const [key, value] of values) facts.set(`${subject} ${key}`, value)
}

/** Returns null for a file that cannot be applied. */
function modelOf(before: Facts, { topics, queues, users }: Content): Facts | null {
  const facts = new Map(before)
  for (const [name, topic] of Object.entries(topics)) {
    const current = Number(before.get(`topic ${name} partitions`) ?? 1)
    const partitions = topic.partitions ?? current
    if (topic.delete !== true && partitions < current) return null
    replace(
      facts,
      `topic ${name}`,
      topic.delete === true ? [] : [['partitions', String(partitions)], ...plain(topic.config)],
    )
  }
  for (const [name, { config }] of Object.entries(queues)) replace(facts, `group ${name}`, plain(config))
  for (const [name, user] of Object.entries(users)) {
    replace(facts, `quota ${name}`, plain(user.quota))
    replace(facts, `acl User:${name}`, [])
    for (const acl of aclsOf(name, user)) facts.set(aclFact(acl), '')
  }
  return facts
}

/** Applies the JSON of a plan to the facts. Each write must change one. */
function predicted(before: Facts, plan: readonly { readonly summary: string; readonly steps: unknown }[]): Facts {
  const facts = new Map(before)
  const write = (key: string, value: string | number | null): void => {
    expect([key, facts.get(key) ?? null]).not.toEqual([key, value === null ? null : String(value)])
    if (value === null) facts.delete(key)
    else facts.set(key, String(value))
  }
  const writeAll = (subject: string, values: Readonly<Record<string, string | number | null>> = {}): void => {
    for (const [key, value] of Object.entries(values)) write(`${subject} ${key}`, value)
  }
  for (const { summary, steps } of plan) {
    if (/ACLs?$/.test(summary))
      for (const acl of steps as Acl[]) write(aclFact(acl), summary.startsWith('Create') ? '' : null)
    else if (summary.startsWith('Create'))
      for (const { name, partitions = 1, configs } of steps as NewTopic[])
        writeAll(`topic ${name}`, { partitions, ...configs })
    else if (summary.startsWith('Add partitions'))
      for (const { name, count } of steps as { name: string; count: number }[]) write(`topic ${name} partitions`, count)
    else if (summary.startsWith('Change the settings'))
      for (const { type, name, configs } of steps as ResourceSettings[])
        writeAll(`${type === ConfigResourceType.TOPIC ? 'topic' : 'group'} ${name}`, configs)
    else if (summary.startsWith('Change the quotas'))
      for (const { entity, values } of steps as QuotaAlteration[]) writeAll(`quota ${entity[0]!.name}`, values)
    else for (const { name } of (steps as { topics: { name: string }[] }).topics) replace(facts, `topic ${name}`, [])
  }
  return facts
}
