import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { commitOffsets, KafkaClient } from '@kavka/client'
import { applyChange, deleteTopicsChange, planChange, seekGroupChange } from '@kavka/operations'
import { applyAfterStart } from '../node/apply-option.ts'
import { readNodeSettings } from '../node/node-settings.ts'
import { planText } from '../output/plan-text.ts'
import { endpointsOf } from '../registry/registry-access.ts'
import { RegistryClient } from '../registry/registry-client.ts'
import { startCluster } from '../testing.ts'
import type { Cluster } from '../testing.ts'
import { applyFilesChange } from './apply-change.ts'
import type { ApplyInput } from './apply-change.ts'
import { exportCluster } from './export-cluster.ts'
import { declarationIn } from './file/load.ts'

jest.setTimeout(60_000)

const EXAMPLE = resolve('docs/examples/apply/shop.yaml')
const UNCHANGED = { steps: [], effects: [], refusals: [] }

const topicFile = (name: string, config: string) => `topics: {${name}: {config: {${config}}}}`

function connect(cluster: Cluster, properties: Record<string, string> = {}) {
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap.join(), ...properties })
  const registry = async () => new RegistryClient(await endpointsOf(cluster.schemaRegistryUrl, {}))
  const inputOf = (text: string, options = {}): ApplyInput => ({
    declaration: declarationIn([['a.yaml', text]]),
    registry,
    ...options,
  })
  return {
    client,
    plan: (text: string, options?: Partial<ApplyInput>) => planChange(client, applyFilesChange, inputOf(text, options)),
    apply: (text: string, options?: Partial<ApplyInput>) =>
      applyChange(client, applyFilesChange, inputOf(text, options)),
    exported: async () => (await exportCluster(client, registry)).text,
    [Symbol.dispose]: () => client.close(),
  }
}

/** Runs the `--apply` of a server whose listener is the cluster's first broker, and returns its error output. */
async function startServerWith(cluster: Cluster, text: string, properties: Record<string, string> = {}) {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'kavka-apply-'))
  const [file, applyConfig] = [join(directory.path, 'a.yaml'), join(directory.path, 'client.properties')]
  writeFileSync(file, text)
  writeFileSync(
    applyConfig,
    Object.entries(properties)
      .map((pair) => `${pair.join('=')}\n`)
      .join(''),
  )
  const overrides = [`log.dirs=${directory.path}/data`, `advertised.listeners=PLAINTEXT://${cluster.bootstrap[0]}`]
  const settings = readNodeSettings({ file: null, environment: {}, overrides })
  const afterStart = await applyAfterStart({ apply: [file], applyConfig }, settings, 'server')
  const stdout = jest.spyOn(process.stdout, 'write').mockReturnValue(true)
  const stderr = jest.spyOn(process.stderr, 'write').mockReturnValue(true)
  using spies = new DisposableStack()
  for (const spy of [stdout, stderr]) spies.defer(() => spy.mockRestore())
  await afterStart!(null, new AbortController().signal)
  return stderr.mock.calls.join('')
}

describe("a cluster that starts with the manual's file", () => {
  let cluster: Cluster
  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3, apply: EXAMPLE })
  })
  afterAll(() => cluster.stop())

  test('has its resources, and its export changes nothing', async () => {
    using session = connect(cluster)
    const text = await session.exported()
    for (const part of ['retention.ms: 30d', 'compatibility: FULL', 'deadLetterTopic: dlq.mails', '10MiB'])
      expect(text).toContain(part)
    expect(text).not.toContain('_schemas')
    expect(await session.plan(text)).toMatchObject(UNCHANGED)
  })

  test('an incompatible schema fails the whole plan, unless the file also changes the level', async () => {
    using session = connect(cluster)
    const file = (level: string) =>
      `topics: {extra: }\nschemas:\n  orders-value: {schema: '"int"', compatibility: ${level}}`
    const refused = await session.apply(file('FULL'))
    expect(refused.plan.refusals[0]!.text).toMatch(/^a\.yaml:3: schemas\.orders-value: .* is incompatible/)
    expect(await session.exported()).not.toContain('extra')
    expect((await session.apply(file('NONE'))).kind).toBe('applied')
    expect(await session.plan(file('NONE'))).toMatchObject(UNCHANGED)
  })

  test('a schema can reference one that the same run registers', async () => {
    using session = connect(cluster)
    const file = `schemas:
  user-value:
    references: {Name: {subject: name}}
    schema: '{"type":"record","name":"User","fields":[{"name":"name","type":"Name"}]}'
  name: {schema: '{"type":"record","name":"Name","fields":[]}'}`
    expect((await session.apply(file)).plan.effects).toHaveLength(2)
    expect(await session.plan(file)).toMatchObject(UNCHANGED)
    expect(await session.plan(await session.exported())).toMatchObject(UNCHANGED)
  })

  test('the replication factor and the partitions change in one run', async () => {
    using session = connect(cluster)
    const file = 'topics: {mails: {replicas: 2, partitions: 4}}'
    expect((await session.apply(file)).kind).toBe('applied')
    await cluster.clock.advance({ seconds: 1 })
    expect(await session.plan(file)).toMatchObject(UNCHANGED)
    expect(await session.exported()).toMatch(/ mails:\n +partitions: 4\n +replicas: 2\n {2}\w/)
    const { refusals } = await session.plan('topics:\n  mails: {replicas: 4}\n  wide: {replicas: 4}')
    expect(refusals.map(({ text }) => text.split(':', 2).join(':'))).toEqual(['a.yaml:3', 'a.yaml:2'])
  })

  test.each([
    ['forever', 'retention.ms: -1', '', 'retention.ms'],
    ['table', 'cleanup.policy: compact', '', 'cleanup.policy'],
    ['short', 'cleanup.policy: compact, retention.ms: 1h', 'retention.ms: 1h', 'cleanup.policy'],
    [
      'history',
      'cleanup.policy: compact, min.compaction.lag.ms: 30d',
      'cleanup.policy: compact',
      'min.compaction.lag.ms',
    ],
    ['mixed', 'retention.ms: 30d', 'retention.bytes: 1GiB', 'retention.ms'],
  ])('topic %s with {%s} keeps its records if the file has only {%s}', async (name, before, after, key) => {
    using session = connect(cluster)
    expect((await session.apply(topicFile(name, before))).kind).toBe('applied')
    const file = topicFile(name, after)
    expect((await session.apply(file)).plan.refusals).toMatchObject([
      { allowedBy: 'allowErase', text: expect.stringMatching(`^a.yaml:1: topics.${name}: .* ${key}=`) as string },
    ])
    expect(await session.plan(topicFile(name, before))).toMatchObject(UNCHANGED)
    expect((await session.apply(file, { allowErase: true })).kind).toBe('applied')
  })

  test.each([
    ['longer', 'retention.ms: 1h', ''],
    ['declared', 'retention.ms: -1, retention.bytes: 1GiB, cleanup.policy: delete', 'retention.ms: 1h'],
    ['compacted', 'cleanup.policy: compact, retention.ms: -1', 'cleanup.policy: compact'],
  ])('topic %s goes from {%s} to {%s} without an option', async (name, before, after) => {
    using session = connect(cluster)
    await session.apply(topicFile(name, before))
    const { kind, plan } = await session.apply(topicFile(name, after))
    expect([kind, plan.steps.length]).toEqual(['applied', 1])
  })

  test('a deletion that bypasses an enabled trash needs an option', async () => {
    using session = connect(cluster)
    const evidence = await deleteTopicsChange.read(session.client, { topics: ['orders'] }, true)
    const counts = evidence.counts.map((count) => ({ ...count, records: null }))
    jest.spyOn(deleteTopicsChange, 'read').mockResolvedValueOnce({ ...evidence, counts, isRestoreLoading: true })
    const file = 'topics: {orders: {delete: true}}'
    expect((await session.plan(file)).refusals).toMatchObject([{ allowedBy: 'allowErase' }])
    expect((await session.plan(file)).refusals).toEqual([])
  })

  test.each([
    ['topics: {reused: {delete: true}}', 'topics: {reused: }', 'topic reused'],
    [topicFile('raised', 'retention.ms: 1d'), topicFile('raised', 'retention.ms: 90d'), 'Retention erases'],
    ['topics: {safer: {replicas: 1}}', 'topics: {safer: {replicas: 3}}', 'replicas of topic safer'],
    ['queues: {jobs: }', 'queues: {jobs: {deadLetterTopic: dlq.jobs}}', 'without a dead-letter record'],
  ])('a server that restarts with the old file %j keeps %j', async (stale, current, reason) => {
    using session = connect(cluster)
    expect(await startServerWith(cluster, current)).toBe('')
    expect(await startServerWith(cluster, stale)).toContain(reason)
    expect(await session.plan(current)).toMatchObject(UNCHANGED)
  })

  test('a server adds partitions and retention at its start', async () => {
    using session = connect(cluster)
    await session.apply('topics: {early: }')
    const file = 'topics: {early: {partitions: 2, config: {retention.ms: -1}}}'
    expect(await startServerWith(cluster, file)).toBe('')
    expect(await session.plan(file)).toMatchObject(UNCHANGED)
  })

  test('a plan names unread records, a group of another type and an excessive min ISR', async () => {
    using session = connect(cluster)
    const textOf = async (file: string) => planText(await session.plan(file))
    expect(await textOf(topicFile('read', 'retention.ms: 30d, min.insync.replicas: 5'))).toMatch(
      /retention.ms=30d[^]*factor 3, so min.insync.replicas=5 acts as 3/,
    )
    await session.apply('topics: {read: {partitions: 1}}')
    expect(await textOf(topicFile('read', 'min.insync.replicas: 4'))).toContain('=4 acts as 3')
    expect(await textOf(topicFile('read', 'min.insync.replicas: 3'))).not.toContain('acts as')
    expect(await textOf('topics: {read: {replicas: 2, config: {min.insync.replicas: 3}}}')).toContain('=3 acts as 2')
    for (const value of 'abc') await cluster.produce('read', { value })
    await commitOffsets(session.client, 'rd', [{ topic: 'read', partition: 0, offset: 1 }])
    expect(await textOf(topicFile('read', 'retention.bytes: 0'))).toContain(
      '! Group rd has not read up to 2 of the 3 erased records',
    )
    expect(await textOf('queues: {rd: }')).toContain('Queue rd is a classic group')
    await expect(planChange(session.client, seekGroupChange, { group: 'typo', to: 'start' })).rejects.toThrow(
      'Group typo does not exist.',
    )
  })

  test('ACLs without an authorizer need an option', async () => {
    using session = connect(cluster)
    expect((await session.plan('users: {a: {produces: b}}')).refusals).toMatchObject([{ allowedBy: 'allowUnsecured' }])
  })
})

describe('a secured cluster without a trash', () => {
  const jaas = (module: string, options: string) => `org.apache.kafka.common.security.${module} required ${options};`
  const as = (mechanism: string, name: string, password: string) => ({
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': jaas(
      mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule',
      `username="${name}" password="${password}"`,
    ),
  })
  const ROOT = as('PLAIN', 'root', 'root-secret')
  let cluster: Cluster
  beforeAll(async () => {
    cluster = await startCluster({
      properties: {
        'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
        'sasl.mechanism.inter.broker.protocol': 'PLAIN',
        'listener.name.plaintext.plain.sasl.jaas.config': jaas(
          'plain.PlainLoginModule',
          'username="root" password="root-secret" user_root="root-secret"',
        ),
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:root;User:ANONYMOUS',
        'kavka.topic.trash.retention.ms': 0,
        'kavka.schema.registry.enable': false,
      },
    })
  })
  afterAll(() => {
    delete process.env['APPLY_PASSWORD']
    delete process.env['OLD_PASSWORD']
    return cluster.stop()
  })

  test('only a changed password is set, and no plan or export contains it', async () => {
    using session = connect(cluster, ROOT)
    const file = 'users: {shop: {password: {env: APPLY_PASSWORD}, produces: orders}}'
    expect((await session.plan(file)).refusals[0]!.text).toContain('the variable APPLY_PASSWORD is not set')
    for (const password of ['first-secret', 'second-secret']) {
      process.env['APPLY_PASSWORD'] = password
      const { plan } = await session.apply(file)
      expect(plan.steps.map(({ summary }) => summary)).toContain('Set the password of user shop')
      expect(JSON.stringify(plan)).not.toContain(password)
      expect(await session.plan(file)).toMatchObject({ ...UNCHANGED, unknown: [] })
    }
    const { text } = await exportCluster(session.client, () =>
      Promise.resolve({ list: () => Promise.resolve([]) } as never),
    )
    expect(text).toMatch(/\n {2}shop:\n {4}produces: \[orders\]\n/)
    expect(await session.plan(text)).toMatchObject(UNCHANGED)
    const deletion = 'users: {shop: {delete: true}}'
    expect((await session.apply(deletion)).plan.steps).toHaveLength(2)
    expect(await session.plan(deletion)).toMatchObject(UNCHANGED)
  })

  test('a caller that gives up its own access finishes the run first', async () => {
    using root = connect(cluster, ROOT)
    process.env['APPLY_PASSWORD'] = 'old-secret'
    await root.apply(
      'users: {ops: {password: {env: APPLY_PASSWORD}, acls: {allow: all, cluster: true}}, app: {produces: a}}',
    )
    using ops = connect(cluster, as('SCRAM-SHA-512', 'ops', 'old-secret'))
    const file = 'users: {ops: {acls: {allow: describe, cluster: true}}, app: {produces: b}}'
    const { plan } = await ops.apply(file)
    expect(plan.steps.map(({ summary }) => summary)).toEqual(['Create 3 ACLs', 'Delete 2 ACLs', 'Delete 1 ACL'])
    expect(await root.plan(file)).toMatchObject(UNCHANGED)
  })

  test.each([
    ['{password: {env: OLD_PASSWORD}, acls: {deny: read, topic: cards}}', 'password'],
    ['{password: {env: APPLY_PASSWORD}}', '1 ACL of User:till'],
    ['{delete: true}', 'user till'],
  ])('a server that restarts with the old user %s keeps the current one', async (stale, reason) => {
    using session = connect(cluster, ROOT)
    Object.assign(process.env, { APPLY_PASSWORD: 'rotated-secret', OLD_PASSWORD: 'leaked-secret' })
    const current = 'users: {till: {password: {env: APPLY_PASSWORD}, acls: {deny: read, topic: cards}}}'
    expect(await startServerWith(cluster, current, ROOT)).toBe('')
    expect(await startServerWith(cluster, `users: {till: ${stale}}`, ROOT)).toContain(reason)
    expect(await session.plan(current)).toMatchObject(UNCHANGED)
  })

  test('a plan names a user that gets ACLs but has no credentials', async () => {
    using session = connect(cluster, ROOT)
    process.env['APPLY_PASSWORD'] = 'known-secret'
    await session.apply('users: {known: {password: {env: APPLY_PASSWORD}}}')
    const text = planText(await session.plan('users: {known: {produces: a}, typo: {produces: a}}'))
    expect(text.match(/User \w+ gets ACLs, but has no SCRAM/g)).toEqual(['User typo gets ACLs, but has no SCRAM'])
  })

  test('a deletion needs an option', async () => {
    using session = connect(cluster, ROOT)
    await session.apply('topics: {old: }')
    const file = 'topics: {old: {delete: true}}'
    expect((await session.apply(file)).plan.refusals).toMatchObject([{ allowedBy: 'allowErase' }])
    expect((await session.apply(file, { allowErase: true })).plan.effects).toMatchObject([{ kind: 'erases' }])
  })
})
