/** Reads the files of `kavka apply`, and checks everything that does not depend on the cluster. */
import { readdirSync, realpathSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { QuotaEntity } from '@kavka/client'
import { readTextFile } from '@kavka/kernel'
import { Lexer } from 'yaml'
import { aclPrincipalOf, quotaEntityKey } from '@kavka/operations'
import { topicNameProblem, unifiedTopicName } from '@kavka/protocol'
import { UsageError } from '../../usage-error.ts'
import { DLQ_TOPIC } from '../declaration.ts'
import type { Declaration, DeclaredQueue, DeclaredQuota, DeclaredUser } from '../declaration.ts'
import { cursorsOf } from './cursor.ts'
import { DEFAULT_ENTITY, fileFormat } from './format.ts'
import type { Located, ValueOf } from './shape.ts'

type Content = Required<ValueOf<typeof fileFormat>>
type Report = (where: Located, problem: string) => void

const PROBLEMS_SHOWN_MAX = 20

/** Each path is a file or a directory. Throws a `UsageError` that lists the problems. */
export function loadDeclaration(paths: readonly string[]): Declaration {
  let texts: (readonly [string, string])[]
  try {
    const files = new Map(
      paths.flatMap(filesAt).map((file) => [file.startsWith('/dev/') ? file : realpathSync(file), file]),
    )
    texts = Array.from(files.values(), (file) => [file, readTextFile(file, withoutYamlComments)])
  } catch (error) {
    throw new UsageError(`kavka: cannot read the files to apply: ${(error as Error).message}`)
  }
  if (texts.length === 0) throw new UsageError(`kavka: found no .yaml or .yml file in ${paths.join(', ')}`)
  return { ...declarationIn(texts), paths }
}

/** Hidden entries include the earlier versions of a mounted ConfigMap. */
function filesAt(path: string): readonly string[] {
  if (!statSync(path).isDirectory()) return [path]
  return readdirSync(path)
    .filter((name) => !name.startsWith('.') && name !== 'node_modules')
    .toSorted()
    .map((name) => join(path, name))
    .flatMap((one) => (/\.ya?ml$/i.test(one) || statSync(one).isDirectory() ? filesAt(one) : []))
}

export function declarationIn(texts: readonly (readonly [file: string, text: string])[]): Declaration {
  const problems: string[] = []
  const report: Report = ({ at }, problem) => void problems.push(`${at}: ${problem}`)
  const cursors = texts.flatMap(([file, text]) => cursorsOf(file, text, problems))
  const contents = cursors.flatMap((cursor) => fileFormat.read(cursor) ?? [])
  throwIfAny(problems)
  // A failed export leaves an empty file, which must not pass --check.
  if (cursors.every(({ isEmpty }) => isEmpty)) throwIfAny(texts.map(([file]) => `${file}: the file is empty`))
  const users = contents.flatMap((content) => content.users ?? [])
  const declaration: Declaration = {
    paths: texts.map(([file]) => file),
    topics: contents
      .flatMap(({ topics = [] }) => topics)
      .map(({ name, value }) => ({ ...value, name, config: value.config ?? [], isDeleted: value.delete === true })),
    schemas: contents
      .flatMap(({ schemas = [] }) => schemas)
      .map(({ name, value }) => ({ ...value, name, references: value.references ?? [] })),
    queues: contents.flatMap(({ queues = [] }) => queues).map((queue) => queueOf(queue, report)),
    users: users.map((user) => userOf(user, report)),
    quotas: [
      ...users.flatMap(({ name: key, at, value }) => {
        const { name } = principalOf(key)
        const values = value.delete === true ? {} : numbersIn(value.quota ?? {})
        return name === null ? [] : [{ at, entity: [{ type: 'user', name }], values }]
      }),
      ...contents.flatMap(({ quotas = [] }) => quotas).map((quota) => quotaOf(quota, report)),
    ],
  }
  checkAcrossFiles(declaration, report)
  throwIfAny(problems)
  return declaration
}

function throwIfAny(problems: readonly string[]): void {
  if (problems.length === 0) return
  const hidden = problems.length - PROBLEMS_SHOWN_MAX
  const lines = [...problems.slice(0, PROBLEMS_SHOWN_MAX), ...(hidden > 0 ? [`and ${hidden} more`] : [])]
  throw new UsageError(lines.map((line) => `kavka: ${line}`).join('\n'))
}

function queueOf({ name, at, value }: Content['queues'][number], report: Report): DeclaredQueue {
  const { deadLetterTopic, config = [] } = value
  if (deadLetterTopic === undefined) return { name, at, config }
  const twice = config.find((one) => one.name === DLQ_TOPIC)
  if (twice !== undefined) report(twice, 'deadLetterTopic already sets this')
  return { name, at, deadLetterTopic, config: [...config, { name: DLQ_TOPIC, value: deadLetterTopic, at }] }
}

function principalOf(key: string): Pick<DeclaredUser, 'principal' | 'name'> {
  const principal = aclPrincipalOf(key)
  return { principal, name: principal.startsWith('User:') && principal !== 'User:*' ? principal.slice(5) : null }
}

function userOf({ name: key, at, value }: Content['users'][number], report: Report): DeclaredUser {
  const { principal, name } = principalOf(key)
  const { password, quota, produces = [], consumes = [], groups = [], transactionalIds = [], acls = [] } = value
  if (name === null && (password ?? quota) !== undefined)
    report({ at }, `${principal} is not a single user, so it can have only ACLs`)
  const isDeleted = value.delete === true
  const rules = isDeleted ? [] : [...produces, ...consumes, ...groups, ...transactionalIds, ...acls.flat()]
  return {
    at,
    principal,
    name,
    password: isDeleted ? undefined : password,
    acls: rules.map((rule) => ({ principal, ...rule })),
    isDeleted,
  }
}

function quotaOf(quota: Content['quotas'][number], report: Report): DeclaredQuota {
  const entity: QuotaEntity = Object.entries({ user: quota.user, 'client-id': quota.clientId, ip: quota.ip }).flatMap(
    ([type, name]) => (name === undefined ? [] : [{ type, name: name === DEFAULT_ENTITY ? null : name }]),
  )
  const values = numbersIn(quota)
  const isOfIp = quota.ip !== undefined
  const misplaced = Object.keys(values).find((key) => (key === 'connection_creation_rate') !== isOfIp)
  if (entity.length === 0) report(quota, 'specify user, clientId or ip')
  else if (isOfIp && entity.length > 1) report(quota, 'an IP quota cannot be combined with a user or client ID')
  else if (misplaced !== undefined) report(quota, `${misplaced} ${isOfIp ? 'does not apply' : 'applies only'} to ip`)
  return { at: quota.at, entity, values }
}

function numbersIn(values: object): Record<string, number> {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => typeof value === 'number'))
}

function checkAcrossFiles({ topics, schemas, queues, users, quotas }: Declaration, report: Report): void {
  const checkUnique = <Item extends Located>(items: readonly Item[], keyOf: (item: Item) => string, text: string) => {
    for (const [first, ...others] of Map.groupBy(items, keyOf).values())
      for (const other of others) report(other, `${text} ${first!.at}`)
  }
  const TWICE = 'it is already declared at'
  const kept = [...new Map(topics.map((topic) => [topic.name, topic])).values()].filter(({ isDeleted }) => !isDeleted)
  checkUnique(topics, ({ name }) => name, TWICE)
  checkUnique(kept, ({ name }) => unifiedTopicName(name), "'.' and '_' are equal in topic names, so it collides with")
  checkUnique(schemas, ({ name }) => name, TWICE)
  checkUnique(queues, ({ name }) => name, TWICE)
  checkUnique(users, ({ principal }) => principal, TWICE)
  // Two declarations of a user are also two declarations of its quotas.
  if (new Set(users.map(({ principal }) => principal)).size === users.length)
    checkUnique(quotas, ({ entity }) => quotaEntityKey(entity), 'these quotas belong to')
  for (const topic of topics) {
    const problem = topicNameProblem(topic.name)
    if (problem !== null) report(topic, problem)
  }
  for (const { deadLetterTopic, ...queue } of queues) {
    const problem = deadLetterTopic === undefined ? null : topicNameProblem(deadLetterTopic)
    const deleted = topics.find(({ name, isDeleted }) => isDeleted && name === deadLetterTopic)
    if (problem !== null) report(queue, problem)
    if (deleted !== undefined) report(queue, `its dead-letter topic is deleted at ${deleted.at}`)
  }
  for (const one of schemas) {
    if (one.file !== undefined && one.schema !== undefined) report(one, 'specify either file or schema')
    if (one.schema === undefined && one.references.length > 0)
      report(one, 'references apply only to schema; the imports of a file are found beside it')
  }
}

function withoutYamlComments(text: string): string {
  return [...new Lexer().lex(text)].filter((token) => !token.startsWith('#')).join('')
}
