// Generates the tables in docs/reference/configuration.md from the key declarations. `--check` only compares. Requires
// a build.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { kafkaBrokerDefaults, kafkaTopicDefaults } from './configuration/kafka-defaults.mjs'
import { code, tableOf } from './markdown-table.mjs'
import { root } from './toolchain.mjs'

const declarations = (name) => import(pathToFileURL(join(root, 'packages/kernel/dist/config', `${name}.js`)))
const PAGE = join(root, 'docs/reference/configuration.md')
const BEGIN =
  '<!-- The rest is written by scripts/gen-configuration.mjs from the declarations in packages/kernel/src/config. -->\n'

const AREAS = [
  ['Nodes and controllers', 'controller-keys', 'controllerKeys'],
  ['Listeners and connections', 'network-keys', 'networkKeys'],
  ['Web console and HTTP API', 'console-keys', 'consoleKeys'],
  ['Schema registry', 'schema-registry-keys', 'schemaRegistryKeys'],
  ['REST Proxy', 'rest-proxy-keys', 'restProxyKeys'],
  ['TLS', 'tls-keys', 'tlsKeys'],
  ['TLS listeners and mTLS', 'tls-keys', 'tlsListenerKeys'],
  ['SASL authentication', 'sasl-keys', 'saslKeys'],
  ['Authentication between nodes', 'node-trust-keys', 'nodeTrustKeys'],
  ['Log storage', 'log-keys', 'logKeys'],
  ['Bucket', 'bucket-keys', 'bucketKeys'],
  ['Tiered storage', 'tiering-keys', 'tieringKeys'],
  ['Backup', 'backup-keys', 'backupKeys'],
  ['Topics and replication', 'replication-keys', 'replicationKeys'],
  ['Consumer groups', 'group-keys', 'groupKeys'],
  ['Share groups', 'share-group-keys', 'shareGroupKeys'],
  ['Share partitions', 'share-partition-keys', 'sharePartitionKeys'],
  ['Transactions', 'transaction-keys', 'transactionKeys'],
  ['Authorization', 'access-keys', 'accessKeys'],
  ['Processes on a host', 'process-keys', 'processKeys'],
  ['Rebalancing', 'rebalance-keys', 'rebalanceKeys'],
  ['Quotas', 'quota-keys', 'quotaKeys'],
  ['Request tracing', 'trace-keys', 'traceKeys'],
]
/** Kafka's sentinel values for "not set". */
const UNSET_IN_KAFKA = new Map([['broker.id', '-1']])
/** Only the defaults that differ from Kavka's. */
const KAFKA_GROUP_DEFAULTS = new Map([
  ['errors.deadletterqueue.copy.record.enable', 'false'],
  ['share.auto.offset.reset', 'latest'],
  ['share.isolation.level', 'read_uncommitted'],
])
/** Kafka's authorizer reads these, so the table of broker settings lacks them. */
const AUTHORIZER_KEYS = new Set(['super.users', 'allow.everyone.if.no.acl.found'])
const CHANGES = { 'read-only': 'restart', 'per-broker': 'broker', 'cluster-wide': 'broker, cluster', topic: 'topic' }

const { keysWithoutEffect } = await declarations('keys-without-effect')
const { brokerSynonymsOf } = await declarations('topic-config')
const { topicConfigKeys } = await declarations('topic-keys')

const { brokerKeysOfGroupKey } = await declarations('group-config')
const { groupConfigKeys } = await declarations('group-config-keys')

const sections = [BEGIN]
const written = new Set()
for (const [title, file, table] of AREAS) {
  const declared = Object.values((await declarations(file))[table])
  for (const { name } of declared) written.add(name)
  const rows = declared.filter(({ name }) => !keysWithoutEffect.has(name))
  sections.push(
    `## ${title}\n`,
    tableOf(
      ['Key', 'Type', 'Default', 'Change', 'Description'],
      rows.map((row) => brokerRow(row)),
    ),
  )
}
sections.push(
  '## Topic settings\n',
  'Set them with `kafka-configs --entity-type topics`, or when a topic is created. If a topic does not set a key, the broker setting applies.\n',
  tableOf(
    ['Key', 'Type', 'Default', 'Broker setting', 'Description'],
    Object.values(topicConfigKeys).map((row) => topicRow(row)),
  ),
  '## Group settings\n',
  'Set them with `kafka-configs --entity-type groups` or `kavka config set group`. The prefix names the group type that a setting applies to.\n',
  tableOf(
    ['Key', 'Type', 'Default', 'Limited by', 'Description'],
    Object.values(groupConfigKeys).map((row) => groupRow(row)),
  ),
  '## Ignored Kafka settings\n',
  'These keys tune the threads and buffers of the JVM, or belong to features that Kavka does not have. A node logs them at startup and ignores them.\n',
  '`log.cleaner.threads` is not needed. One lowest-priority thread cleans at least 50 MB per CPU second, which is more than a node needs. More threads would only take CPU time from clients.\n',
  ...groupsOf([...keysWithoutEffect].toSorted()),
)
const forgotten = Object.values((await declarations('broker-keys')).brokerConfigKeys).filter(
  ({ name }) => !written.has(name),
)
if (forgotten.length > 0)
  throw new Error(`the table of ${forgotten.map(({ name }) => name).join(', ')} is missing in AREAS`)
const [byHand] = readFileSync(PAGE, 'utf8').split(BEGIN)
const text = `${byHand}${sections.join('\n')}`

if (!process.argv.includes('--check')) writeFileSync(PAGE, text)
else if (readFileSync(PAGE, 'utf8') !== text) {
  console.error('docs/reference/configuration.md is stale: npm run gen:configuration')
  process.exitCode = 1
}

function brokerRow(row) {
  return [code(row.name), typeOf(row), defaultOf(row), CHANGES[row.scope], descriptionOf(row, kafkaBrokerDefaults)]
}

function topicRow(row) {
  return [
    code(row.name),
    typeOf(row),
    defaultOf(row),
    brokerSynonymsOf(row.name).map(code).join(', '),
    descriptionOf(row, kafkaTopicDefaults),
  ]
}

function groupRow(row) {
  const broker = brokerKeysOfGroupKey(row)
  const initial = broker === null ? defaultOf(row) : `${code(broker.value)} (${defaultOf(row)})`
  const theirs = KAFKA_GROUP_DEFAULTS.get(row.name)
  const doc = theirs === undefined ? row.doc : `${row.doc} **Kafka's default: ${code(theirs)}.**`
  return [code(row.name), typeOf(row), initial, broker?.limits.map(code).join(', ') ?? '', doc]
}

function typeOf({ type, allowed }) {
  return `${type.toLowerCase()}${allowed === '' || allowed === 'true or false' ? '' : `, ${allowed}`}`
}

function defaultOf(row) {
  // The actual value depends on the user who runs this script.
  if (row.name === 'log.dir') return code('~/.local/share/kavka/data')
  if (row.default === undefined) return 'derived from other settings'
  const text = row.default === null ? '' : row.format(row.default)
  return text === '' || text === null ? '' : code(text)
}

/** Returns the description of a key and points out a default that differs from Kafka's. */
function descriptionOf(row, kafkaDefaults) {
  const theirs = kafkaDefaults.get(row.name)
  if (theirs === undefined) return AUTHORIZER_KEYS.has(row.name) ? row.doc : `${row.doc} (Kavka only.)`
  const ours = row.default === undefined || row.default === null ? '' : (row.format(row.default) ?? '')
  const isSame = row.default === undefined || plain(theirs) === plain(ours) || theirs === UNSET_IN_KAFKA.get(row.name)
  return isSame ? row.doc : `${row.doc} **Kafka's default: ${plain(theirs) === '' ? 'none' : code(plain(theirs))}.**`
}

/** Normalizes a value for comparison, ignoring list order. */
function plain(text) {
  return ['null', '<empty>', '<required>'].includes(text)
    ? ''
    : text.replaceAll(/\s/g, '').split(',').toSorted().join(',')
}

/** Groups keys by their first name segment. */
function groupsOf(keys) {
  const groups = Map.groupBy(keys, (key) => key.split('.')[0])
  const several = [...groups].filter(([, members]) => members.length > 3)
  const rest = [...groups].filter(([, members]) => members.length <= 3).flatMap(([, members]) => members)
  return [
    tableOf(
      ['Group', 'Keys'],
      [
        ...several.map(([name, members]) => [`${name}.…`, members.map(code).join(', ')]),
        ['others', rest.map(code).join(', ')],
      ],
    ),
  ]
}
