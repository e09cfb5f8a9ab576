/** The file format of `kavka apply`. The loader and the JSON Schema both follow from this declaration. */
import { dirname, isAbsolute, join } from 'node:path'
import { isMap, isSeq } from 'yaml'
import { expandUnit, groupConfigKeys, readTextFile, rowsOf, topicConfigKeys } from '@kavka/kernel'
import type { AnyConfigKey } from '@kavka/kernel'
import { COMPATIBILITY_LEVELS } from '@kavka/operations'
import type { SchemaType } from '@kavka/schemas'
import type { Password, Settings } from '../declaration.ts'
import { longForm, shortForm } from './acl-forms.ts'
import type { Cursor } from './cursor.ts'
import { converted, described, fields, flag, integer, invalid, list, named, oneOf, text } from './shape.ts'
import type { JsonSchema, Shape } from './shape.ts'

/** As Kafka's tools print it. */
export const DEFAULT_ENTITY = '<default>'
export const TOPIC_KEYS: readonly AnyConfigKey[] = rowsOf(topicConfigKeys).map(([, key]) => key)
export const GROUP_KEYS: readonly AnyConfigKey[] = rowsOf(groupConfigKeys).map(([, key]) => key)

const INT_MAX = 2 ** 31 - 1

const count = (maximum: number) => converted(integer(1, maximum), (value, { at }) => ({ count: value, at }))
const relativePath = converted(text({ type: 'string' }), (path, { file }) =>
  isAbsolute(path) ? path : join(dirname(file), path),
)

function settings(keys: readonly AnyConfigKey[]): Shape<Settings> {
  const [one, several] = [text(), converted(list(text()), (items) => items.join(','))]
  const value: Shape<string> = {
    schema: { type: ['string', 'number', 'boolean', 'array'] },
    read: (cursor) => (isSeq(cursor.node) ? several : one).read(cursor),
  }
  return named(
    converted(value, (given, { key }) => withoutUnit(key, given)),
    Object.fromEntries(keys.map(({ name, doc }) => [name, { description: doc }])),
  )
}

function withoutUnit(key: string, value: string): string {
  const expanded = expandUnit(key, value)
  return expanded.ok ? expanded.value : invalid(expanded.error)
}

function quota(description: string): Shape<number> {
  return described(
    description,
    converted(text({ type: ['string', 'number'] }), (given, { key }) => {
      const value = Number(withoutUnit(key, given.replace(/\/s$/, '')))
      return Number.isFinite(value) && value > 0 ? value : invalid(`expected a positive number, not '${given}'`)
    }),
  )
}

const clientQuotas = {
  producer_byte_rate: quota('Bytes per second and broker, such as 10MiB.'),
  consumer_byte_rate: quota('Bytes per second and broker, such as 10MiB.'),
  request_percentage: quota("The share of a broker's request time."),
  controller_mutation_rate: quota('Partitions created or deleted per second.'),
}

const passwordSource = converted(
  fields({
    env: described('The environment variable that holds the password.', text({ type: 'string' })),
    file: described('The file that holds the password, relative to this file.', relativePath),
  }),
  ({ env, file, at }): Password => {
    if ((env === undefined) === (file === undefined)) invalid('specify either env or file')
    try {
      const content = file === undefined ? process.env[env!] : readTextFile(file)
      const value = content?.replace(/\r?\n$/, '') ?? ''
      if (/[\r\n]/.test(value)) return { at, problem: 'the password must be a single line' }
      if (value !== '') return { at, value }
      return { at, problem: file === undefined ? `the variable ${env} is not set` : `${file} is empty` }
    } catch (error) {
      return { at, problem: `cannot read the password: ${(error as Error).message}` }
    }
  },
)

/** No message may repeat a password that was written into the file. */
const password: Shape<Password> = {
  schema: passwordSource.schema,
  read: (cursor: Cursor) =>
    isMap(cursor.node)
      ? passwordSource.read(cursor)
      : cursor.report('a password does not belong in this file; write {env: VARIABLE} or {file: PATH}'),
}

const topic = fields(
  {
    partitions: described('The number of partitions. It can only grow.', count(INT_MAX)),
    replicas: described('The replication factor.', count(32_767)),
    config: described('All settings of the topic. Values may have units, such as 7d or 1GiB.', settings(TOPIC_KEYS)),
    delete: described('Moves the topic to the trash.', flag),
  },
  {
    replicationFactor: 'replicas',
    replication: 'replicas',
    replication_factor: 'replicas',
    settings: 'config',
    ...Object.fromEntries(TOPIC_KEYS.map(({ name }) => [name, 'config' as const])),
  },
)

const reference = converted(
  fields({
    subject: text(),
    version: described('Default: the declared schema of the subject, or its latest version.', integer(1, INT_MAX)),
  }),
  ({ subject, version }) => ({ subject: subject ?? invalid('the subject is missing'), version }),
)

const schema = fields({
  file: described('An Avro, Protobuf or JSON Schema file, relative to this file. Imports are found.', relativePath),
  schema: described('The text of the schema, instead of a file.', text({ type: 'string' })),
  type: described('Default: detected.', oneOf<SchemaType>(['AVRO', 'PROTOBUF', 'JSON'])),
  compatibility: described('Without this key, the level stays as it is.', oneOf(COMPATIBILITY_LEVELS)),
  references: described('For schema: the subjects that it imports, by import name.', named(reference)),
})

const queue = fields(
  {
    deadLetterTopic: described('Receives the records that fail. It is created if it is missing.', text()),
    config: described('All settings of the share group.', settings(GROUP_KEYS)),
  },
  { dlq: 'deadLetterTopic', settings: 'config' },
)

const user = fields({
  password: described('The SCRAM password. Without this key, the credentials stay as they are.', password),
  produces: shortForm('produces'),
  consumes: shortForm('consumes'),
  groups: shortForm('groups'),
  transactionalIds: shortForm('transactionalIds'),
  acls: described('Further ACLs.', list(longForm)),
  quota: described('All quotas of the user.', fields(clientQuotas)),
  delete: described('Deletes the credentials, ACLs and quotas of the user.', flag),
})

const entityName = described(`A name, or ${DEFAULT_ENTITY}.`, text())
const entityQuota = fields({
  user: entityName,
  clientId: entityName,
  ip: entityName,
  ...clientQuotas,
  connection_creation_rate: quota('New connections per second, for an IP address.'),
})

export const fileFormat = fields(
  {
    topics: described('Topics by name.', named(topic)),
    schemas: described('Schemas by subject.', named(schema)),
    queues: described('Share groups by name.', named(queue)),
    users: described('Users by name or principal. A declared user has only the declared ACLs.', named(user)),
    quotas: described('Quotas of defaults, client IDs and IP addresses.', list(entityQuota)),
  },
  { acls: 'users', principals: 'users', subjects: 'schemas', groups: 'queues' },
)

export function jsonSchema(): JsonSchema {
  return { $schema: 'http://json-schema.org/draft-07/schema#', title: 'A file for kavka apply', ...fileFormat.schema }
}
