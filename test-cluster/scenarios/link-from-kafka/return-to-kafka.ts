/** Follows docs/operate/return-to-kafka.md, with the files and commands of that page. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createTopics, deleteTopics, throwFirstError } from '@kavka/client'
import { freePorts } from '@kavka/testkit'
import { JavaProgram } from '../../compat/connect/java-program.ts'
import { ensureDebianPackages } from '../../compat/debian.ts'
import { runCommand, runTool } from '../../support/apache-kafka/kafka-tools.ts'
import type { CommandResult } from '../../support/apache-kafka/kafka-tools.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import type { Applications } from './applications.ts'
import type { Migration } from './migration.ts'
import { dump, write } from './records.ts'

const UNLINKED = 'payments-unlinked'
const TOPICS = /"topics": ".*"/

export async function returnToKafka(migration: Migration, applications: Applications): Promise<void> {
  ensureDebianPackages(['curl'], ['curl', '--version'])
  const { source, target } = migration
  const rest = `http://127.0.0.1:${(await freePorts(1))[0]!}`
  const page = readFileSync(new URL('../../../docs/operate/return-to-kafka.md', import.meta.url), 'utf8')
    .replaceAll('kafka-1:9092', source.bootstrap)
    .replaceAll('kavka-1:9092', target.bootstrap)
    .replaceAll('http://localhost:8083', rest)
  const blocks = Array.from(page.matchAll(/```\w+\n(.*?)```/gs), (match) => match[1]!.trim())
  const [worker, connector, start, verify, reset] = blocks
  const workerFile = join(target.directory, 'worker.properties')
  writeFileSync(workerFile, worker!)
  const select = (topics: string) =>
    writeFileSync(join(target.directory, 'connector.json'), connector!.replace(TOPICS, topics))
  select('"topics": "payments.*"')
  const prelude = `cd "${target.directory}"; kavka() { "${process.execPath}" "${kavkaCommand}" "$@"; }\n`
  const startConnector = () => runCommand('bash', ['-c', prelude + start!])
  const verifyReturn = () => runCommand('bash', ['-c', prelude + verify!])
  const connect = new JavaProgram('org.apache.kafka.connect.cli.ConnectDistributed', workerFile)
  try {
    await migration.until('Kafka Connect serves', async () => (await fetch(`${rest}/health`)).ok)
    await needsFullCopy(migration, startConnector)
    select(TOPICS.exec((await startConnector()).stderr)![0])
    assert.match((await verifyReturn()).stdout, /The source lacks the records.*Do not move the clients/s)
    const { exitCode, stdout, stderr } = await startConnector()
    assert.equal(exitCode, 0, stdout + stderr)
    await recordsHaveReturned(migration)
    const verified = await verifyReturn()
    assert.equal(verified.exitCode, 0, verified.stdout + verified.stderr)
    console.log(verified.stdout)
  } catch (error) {
    console.error(`--- Kafka Connect\n${connect.outputTail}`)
    throw error
  } finally {
    await connect.kill()
  }
  const args = reset!.replace('GROUP', applications.groups.join(' --group ')).split(' ').slice(1)
  const { stdout, stderr } = await runTool('kafka-consumer-groups', args)
  for (const group of applications.groups) assert.match(stdout + stderr, new RegExp(`^${group} +payments `, 'm'))
  applications.deleteLocalState()
}

/** The topic has different records in both clusters. Its full copy must start at the beginning. */
async function needsFullCopy(migration: Migration, startConnector: () => Promise<CommandResult>): Promise<void> {
  const topic = UNLINKED
  await migration.createTopic(topic, 1)
  throwFirstError(await createTopics(migration.targetClient, [{ name: topic, partitions: 1 }]))
  for (const { bootstrap } of [migration.source, migration.target])
    await write(bootstrap, { topic, mode: 'idempotent', from: 0, to: 20 })
  const { exitCode, stderr } = await startConnector()
  assert.equal(exitCode, 1)
  assert.match(stderr, /Topic payments-unlinked has records in the source, but is not their promoted copy/)
  throwFirstError(await deleteTopics(migration.sourceClient, [topic]))
  await migration.until('Kafka has created the topic again', () => migration.createTopic(topic, 1).then(() => true))
}

async function recordsHaveReturned(migration: Migration): Promise<void> {
  const promoted = (await migration.status()).topics.map(({ name }) => name)
  const topics = [...promoted.filter((name) => /^payments(?!.*-repartition)/.test(name)), UNLINKED]
  const withoutOffsets = async (bootstrap: string) =>
    (await dump(bootstrap, topics)).map(({ offset: _, ...record }) => record)
  const expected = await withoutOffsets(migration.target.bootstrap)
  const actual = await migration.until('the newer records are in Kafka', async () => {
    const records = await withoutOffsets(migration.source.bootstrap)
    return records.length >= expected.length ? records : null
  })
  for (const [index, record] of actual.entries()) assert.deepEqual(record, expected[index])
}
