/**
 * Builds the equivalent shell command for each write operation. The web app bundles this module, so the module imports
 * only types. `bootstrap` is a broker's `host:port`, which Kafka's tools require. `kavka` reads the address from its
 * profile.
 */
import type { NodeAction, Reassignment } from './cluster.ts'
import type { ConfigChanges } from './fields.ts'
import type { OffsetReset, Redrive } from './groups.ts'
import type { Maintenance, NewOperation } from './placement.ts'
import type { NewPart, NewRecord } from './records.ts'
import type { NewSchema } from './schemas.ts'
import type { Acl, QuotaChange, ScramMechanism } from './security.ts'
import type { NewPartitions, NewTopic, RecordDeletion } from './topics.ts'
import type { TransactionStart } from './transactions.ts'
import type { TopicRestore, TrashedTopic } from './trash.ts'

type Word = string | number

function shellQuote(word: Word): string {
  const text = String(word)
  return /^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`
}

function line(...words: readonly Word[]): string {
  return words.map(shellQuote).join(' ')
}

/** `--` keeps an operand that starts with a dash from being read as an option. */
function kavka(command: string, operands: readonly Word[], options: readonly Word[] = []): string {
  const hasDash = operands.some((operand) => String(operand).startsWith('-'))
  return `kavka ${command} ${hasDash ? line(...options, '--', ...operands) : line(...operands, ...options)}`
}

function option(name: string, ...values: readonly (Word | undefined)[]): Word[] {
  return values.flatMap((value) => (value === undefined ? [] : [name, value]))
}

function flag(name: string, isSet: boolean | undefined): Word[] {
  return isSet === true ? [name] : []
}

function pairs(entries: readonly (readonly [string, Word | null])[]): string[] {
  return entries.flatMap(([key, value]) => (value === null ? [] : [`${key}=${value}`]))
}

function removedKeys(values: Readonly<Record<string, Word | null>>): string[] {
  return Object.keys(values).filter((key) => values[key] === null)
}

function textOf(payload: NewPart): string | null {
  if (payload === null || typeof payload === 'string') return payload
  return payload.encoding === 'base64' ? null : payload.data
}

function schemaOptions(part: 'key' | 'value', payload: NewPart): Word[] {
  if (payload === null || typeof payload === 'string' || payload.encoding !== 'schema') return []
  const { subject, version = 'latest', message } = payload
  return [`--${part}-schema`, `${subject}@${version}`, ...option(`--${part}-message`, message)]
}

/** `kavka produce` has no syntax for a null value or for binary keys and headers; those are sent with curl. */
function produce(topic: string, record: NewRecord, origin = 'http://127.0.0.1:8092'): string {
  const { key = null, value, partition, headers = [] } = record
  const parts = [...(key === null ? [] : [key]), value, ...headers.map((header) => header.value)]
  if (parts.some((part) => textOf(part)?.includes('\0') ?? true) || headers.some((one) => one.key.includes('=')))
    return line(
      'curl',
      '--json',
      JSON.stringify(record),
      `${origin}/api/v1/topics/${encodeURIComponent(topic)}/records`,
    )
  const schemas = [...schemaOptions('key', key), ...schemaOptions('value', value)]
  return kavka(
    'produce',
    [topic, textOf(value)!],
    [
      ...option('--key', textOf(key) ?? undefined),
      ...option('--partition', partition),
      ...option('--header', ...pairs(headers.map((header) => [header.key, textOf(header.value)]))),
      ...schemas,
      ...flag('--logical-types', schemas.length > 0),
    ],
  )
}

function startOperation({ intent, throttleBytesPerSecond }: NewOperation): string {
  const throttle = option('--throttle', throttleBytesPerSecond)
  switch (intent.type) {
    case 'rebalance':
      return kavka('cluster rebalance', [], throttle).trimEnd()
    case 'drain':
      return kavka('broker drain-disk', [intent.broker, intent.logDir], throttle)
    case 'replication-factor':
      return kavka('topic alter', intent.topics ?? [], [
        ...flag('--all', intent.topics === null),
        '--replicas',
        intent.replicationFactor,
        ...throttle,
      ])
    case 'decommission':
      return kavka('broker decommission', intent.brokers, [
        ...flag('--all-processes', intent.allProcesses),
        ...flag('--force', intent.force),
        ...flag('--keep-controller', intent.keepController),
        ...throttle,
      ])
  }
}

const SCHEMA_FILES = { AVRO: 'schema.avsc', PROTOBUF: 'schema.proto', JSON: 'schema.json' } as const

const ACL_RESOURCE_OPTIONS = {
  TOPIC: '--topic',
  GROUP: '--group',
  TRANSACTIONAL_ID: '--transactional-id',
  DELEGATION_TOKEN: '--delegation-token',
  USER: '--user-principal',
} as const

function aclCommand(action: string, acl: Acl, bootstrap: string): string {
  const side = acl.permission.toLowerCase()
  const resource =
    acl.resourceType === 'CLUSTER' ? ['--cluster'] : [ACL_RESOURCE_OPTIONS[acl.resourceType], acl.resourceName]
  const who = [`--${side}-principal`, acl.principal, `--${side}-host`, acl.host]
  const what = [
    '--operation',
    acl.operation.replaceAll('_', ''),
    ...resource,
    '--resource-pattern-type',
    acl.patternType.toLowerCase(),
  ]
  return line('kafka-acls', '--bootstrap-server', bootstrap, action, ...who, ...what)
}

function alterEntity(bootstrap: string, ...words: readonly Word[]): string {
  return line('kafka-configs', '--bootstrap-server', bootstrap, '--alter', ...words)
}

const ENTITY_TYPES = { user: 'users', 'client-id': 'clients', ip: 'ips' } as const
const SIGNALS = { kill: '-KILL', pause: '-STOP', resume: '-CONT' } as const

export const commands = {
  createTopic: ({ name, partitions, replicationFactor, configs = {} }: NewTopic) =>
    kavka(
      'topic create',
      [name],
      [
        ...option('--partitions', partitions),
        ...option('--replicas', replicationFactor),
        ...option('--config', ...pairs(Object.entries(configs))),
      ],
    ),
  deleteTopic: (topic: string) => kavka('topic delete', [topic]),
  addPartitions: (topic: string, { add }: NewPartitions) => kavka('topic add-partitions', [topic], ['--num', add]),
  deleteRecords: (topic: string, { before, partitions = [] }: RecordDeletion & { readonly before: string }) =>
    kavka('topic trim', [topic], ['--before', before, ...option('--partition', ...partitions)]),
  alterConfigs: (type: 'topic' | 'broker' | 'group', name: Word, { configs }: ConfigChanges) =>
    Object.entries({ set: pairs(Object.entries(configs)), unset: removedKeys(configs) })
      .filter(([, words]) => words.length > 0)
      .map(([verb, words]) => kavka(`config ${verb}`, [type, name, ...words]))
      .join(' && '),
  restoreTopic: ({ name: former, topicId }: TrashedTopic, { name = former, allowDataLoss }: TopicRestore) =>
    kavka(
      'topic restore',
      [former],
      [
        `--id=${topicId}`,
        ...option('--as', name === former ? undefined : name),
        ...flag('--allow-data-loss', allowDataLoss),
      ],
    ),
  purgeTopic: ({ name, topicId }: TrashedTopic) => kavka('topic purge', [name], [`--id=${topicId}`]),
  produce,
  registerSchema: (subject: string, { schemaType, references = [] }: NewSchema) =>
    kavka(
      'schema register',
      [subject, SCHEMA_FILES[schemaType]],
      option(
        '--reference',
        ...references.map((one) => `${one.name}=${one.subject}${one.version < 0 ? '' : `@${one.version}`}`),
      ),
    ),
  terminateTransaction: (transactionalId: string) => kavka('txn terminate', [transactionalId]),
  abortTransaction: ({ topic, partition, startOffset }: TransactionStart) =>
    kavka('txn abort', [topic], ['--partition', partition, '--start-offset', startOffset]),
  startOperation,
  cancelOperation: () => 'kavka cluster rebalance --cancel',
  setThrottle: (bytesPerSecond: number) => kavka('cluster rebalance', [], ['--set-throttle', bytesPerSecond]),
  setContinuous: (isOn: boolean) => kavka('cluster rebalance', [], ['--continuous', isOn ? 'on' : 'off']),
  setMaintenance: (id: number, { enabled, force, allProcesses }: Maintenance) =>
    kavka(
      'broker maintenance',
      [id, enabled ? 'on' : 'off'],
      [...flag('--force', force), ...flag('--all-processes', allProcesses)],
    ),
  recommission: (id: number) => kavka('broker recommission', [id]),
  deleteGroup: (group: string) => kavka('group delete', [group]),
  resetOffsets: (group: string, { to, topics = [], rewindOnly, allowSkip, allowPastEnd, force }: OffsetReset) =>
    kavka(
      'group seek',
      [group],
      [
        '--to',
        to,
        ...option('--topic', ...topics),
        ...flag('--rewind-only', rewindOnly),
        ...flag('--allow-skip', allowSkip),
        ...flag('--allow-past-end', allowPastEnd),
        ...flag('--force', force),
      ],
    ),
  redrive: (topic: string, { group, to, limit, again, skipRejected }: Redrive) =>
    kavka(
      'queue redrive',
      [topic],
      [
        ...option('--group', group),
        ...option('--to', to),
        ...option('--num', limit),
        ...flag('--again', again),
        ...flag('--skip-rejected', skipRejected),
      ],
    ),
  reassign: ({ topic, partition, replicas }: Reassignment, bootstrap: string) => {
    const plan = JSON.stringify({ version: 1, partitions: [{ topic, partition, replicas: replicas ?? [] }] })
    const action = replicas === null ? ['--cancel'] : ['--execute', '--additional']
    return `${line('echo', plan)} > plan.json && ${line('kafka-reassign-partitions', '--bootstrap-server', bootstrap, '--reassignment-json-file', 'plan.json', ...action)}`
  },
  electLeaders: (bootstrap: string) =>
    line(
      'kafka-leader-election',
      '--bootstrap-server',
      bootstrap,
      '--election-type',
      'preferred',
      '--all-topic-partitions',
    ),
  /** The password is never shown. */
  setUser: (action: 'create' | 'set-password', user: string, mechanism: ScramMechanism) =>
    kavka(`user ${action}`, [user], ['--mechanism', mechanism]),
  deleteUser: (user: string) => kavka('user delete', [user]),
  createAcl: (acl: Acl, bootstrap: string) => aclCommand('--add', acl, bootstrap),
  deleteAcl: (acl: Acl, bootstrap: string) => aclCommand('--remove', acl, bootstrap),
  alterQuota: ({ entity, values }: QuotaChange, bootstrap: string) =>
    alterEntity(
      bootstrap,
      ...entity.flatMap(({ type, name }) => [
        '--entity-type',
        ENTITY_TYPES[type],
        ...(name === null ? ['--entity-default'] : ['--entity-name', name]),
      ]),
      ...option('--add-config', pairs(Object.entries(values)).join(',') || undefined),
      ...option('--delete-config', removedKeys(values).join(',') || undefined),
    ),
  controlNode: (
    { id, pid }: { readonly id: number; readonly pid: number | null },
    action: NodeAction,
    origin: string,
  ) =>
    action === 'restart' || pid === null
      ? line('curl', '-X', 'POST', `${origin}/api/v1/nodes/${id}/${action}`)
      : line('kill', SIGNALS[action], pid),
}
