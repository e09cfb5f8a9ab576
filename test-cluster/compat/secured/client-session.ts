/**
 * Each client's session with a secured cluster: it writes records, reads them back, and is denied access to another
 * topic.
 */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { Kafka, logLevel } from 'kafkajs'
import type { SASLOptions } from 'kafkajs'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import { freshName, same, succeeded } from '../check.ts'
import { GoProgram } from '../go-program.ts'
import { pythonWith } from '../python-environment.ts'
import type { SecuredCluster, Mechanism, User } from './secured-cluster.ts'

export interface Session {
  readonly user: User
  readonly mechanism: Mechanism
  readonly records: number
  readonly recordBytes: number
}

export type Client = (closed: SecuredCluster, session: Session) => Promise<void>

/** Only the administrator may write to this topic. */
export const FOREIGN_TOPIC = 'payroll'
const SESSION_MS_MAX = 180_000

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
export const franzGoProgram = new GoProgram(new URL('franz-go/', import.meta.url), 'franz-go')
export const DEBIAN_PYTHON = '/usr/bin/python3'

/** Runs a program from this directory. It receives the session as JSON and prints "ok" on success. */
function program(command: () => readonly [string, ...string[]]): Client {
  return async (closed, session) => {
    const { user, mechanism, records, recordBytes } = session
    const asked = {
      bootstrap: closed.cluster.bootstrap,
      authority: closed.authority,
      mechanism,
      user: user.name,
      password: user.password,
      token: await closed.issuer.tokenFor(user.name),
      topic: freshName(user.name),
      foreignTopic: FOREIGN_TOPIC,
      records,
      recordBytes,
    }
    const [file, ...args] = command()
    const output = succeeded(await runCommand(file, [...args, JSON.stringify(asked)], '', SESSION_MS_MAX))
    same(output.trim().split('\n').at(-1), 'ok', `last line of ${user.name} after ${mechanism}`)
  }
}

const java: Client = async (closed, { user: { name, password }, mechanism, records, recordBytes }) => {
  const topic = freshName(name)
  const settings = closed.settingsFile(topic, [
    `sasl.mechanism=${mechanism}`,
    ...javaLogin(mechanism, name, password, closed),
  ])
  const values = valuesOf(records, recordBytes)
  await closed.tool('kafka-console-producer', ['--topic', topic, '--producer-property', 'acks=all'], {
    settings,
    input: `${values.join('\n')}\n`,
  })
  const read = await closed.tool(
    'kafka-console-consumer',
    [
      '--topic',
      topic,
      '--group',
      topic,
      '--from-beginning',
      '--max-messages',
      String(records),
      '--timeout-ms',
      '50000',
    ],
    { settings },
  )
  same(new Set(read.trim().split('\n')).size, records, `records that Java read after ${mechanism}`)
  const { stdout, stderr } = await closed.attempt(
    'kafka-verifiable-producer',
    ['--topic', FOREIGN_TOPIC, '--max-messages', '1'],
    { settings },
  )
  if (!stdout.includes('TopicAuthorizationException'))
    throw new Error(`the Java client was not denied access to an unauthorized topic:\n${stdout}${stderr}`)
}

function javaLogin(
  mechanism: Mechanism,
  name: string,
  password: string,
  { issuer }: SecuredCluster,
): readonly string[] {
  const module = (className: string, options: string): string =>
    `sasl.jaas.config=org.apache.kafka.common.security.${className} required ${options};`
  if (mechanism !== 'OAUTHBEARER')
    return [
      module(
        mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule',
        `username="${name}" password="${password}"`,
      ),
    ]
  return [
    `sasl.oauthbearer.token.endpoint.url=${issuer.url}/token`,
    'sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
    module('oauthbearer.OAuthBearerLoginModule', `clientId="${name}" clientSecret="${password}"`),
  ]
}

const kafkajs: Client = async (closed, { user, mechanism, records, recordBytes }) => {
  const topic = freshName(user.name)
  const kafka = kafkajsClient(closed, user, mechanism)
  const producer = kafka.producer()
  await producer.connect()
  // Send to one partition at a time. kafkajs drops the records that were meant for a dead broker if the new leader has
  // already responded for another partition.
  for (const [index, value] of valuesOf(records, recordBytes).entries())
    await producer.send({ topic, acks: -1, messages: [{ partition: index % 3, value }] })
  const refused = await producer.send({ topic: FOREIGN_TOPIC, messages: [{ value: 'x' }] }).then(
    () => 'nothing',
    ({ type, cause }) => String(type ?? cause?.type),
  )
  await producer.disconnect()
  same(refused, 'TOPIC_AUTHORIZATION_FAILED', `the kafkajs error for an unauthorized topic after ${mechanism}`)
  same((await readAll(kafka, topic, records)).size, records, `records that kafkajs read after ${mechanism}`)
}

export function kafkajsClient(
  { cluster, authority, issuer }: SecuredCluster,
  { name, password }: User,
  mechanism: Mechanism,
): Kafka {
  const sasl =
    mechanism === 'OAUTHBEARER'
      ? { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: await issuer.tokenFor(name) }) }
      : { mechanism: mechanism.toLowerCase(), username: name, password }
  return new Kafka({
    brokers: cluster.bootstrap.split(','),
    ssl: { ca: [readFileSync(authority)] },
    sasl: sasl as SASLOptions,
    logLevel: logLevel.NOTHING,
  })
}

/** Reads until `count` records have arrived or no more arrive. */
async function readAll(kafka: Kafka, topic: string, count: number): Promise<ReadonlySet<string>> {
  const consumer = kafka.consumer({ groupId: topic })
  const read = new Set<string>()
  let changedMs = performance.now()
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    eachMessage: ({ message }) => {
      read.add(String(message.value))
      changedMs = performance.now()
      return Promise.resolve()
    },
  })
  while (read.size < count && performance.now() - changedMs < 30_000)
    await new Promise((resolve) => setTimeout(resolve, 100))
  await consumer.disconnect()
  return read
}

/** Returns distinct values. */
function valuesOf(records: number, recordBytes: number): string[] {
  return Array.from({ length: records }, (_, index) => String(index).padEnd(recordBytes, '.'))
}

/** The clients, by user name. */
export const clients: Readonly<Record<string, Client>> = {
  java,
  librdkafka: program(() => [pythonWith('confluent-kafka'), here('librdkafka.py')]),
  'kafka-python': program(() => [DEBIAN_PYTHON, here('kafka-python.py')]),
  'franz-go': program(() => [franzGoProgram.path]),
  kafkajs,
}
