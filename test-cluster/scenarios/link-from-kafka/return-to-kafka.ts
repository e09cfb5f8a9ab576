/** Follows docs/operate/return-to-kafka.md, with the files and commands of that page. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { deleteTopics, throwFirstError } from '@kavka/client'
import { freePorts } from '@kavka/testkit'
import { JavaProgram } from '../../compat/connect/java-program.ts'
import { ensureDebianPackages } from '../../compat/debian.ts'
import { javaArguments, runCommand, runTool } from '../../foreign/kafka-tools.ts'
import type { CommandResult } from '../../foreign/kafka-tools.ts'
import { kavkaCommand } from '../../process/node-process.ts'
import type { Applications } from './applications.ts'
import type { Migration } from './migration.ts'
import { dump, write } from './records.ts'

export async function returnToKafka(migration: Migration, applications: Applications): Promise<void> {
  ensureDebianPackages(['curl', 'jq'], ['sh', '-c', 'curl --version && jq --version'])
  const { source, target } = migration
  const rest = `http://127.0.0.1:${(await freePorts(1))[0]!}`
  const page = readFileSync(new URL('../../../docs/operate/return-to-kafka.md', import.meta.url), 'utf8')
    .replaceAll('kafka-1:9092', source.bootstrap)
    .replaceAll('kavka-1:9092', target.bootstrap)
    .replaceAll('http://localhost:8083', rest)
  const blocks = Array.from(page.matchAll(/```\w+\n(.*?)```/gs), (match) => match[1]!.trim())
  const [worker, connector, offsets, start, reset] = blocks
  const workerFile = join(target.directory, 'worker.properties')
  writeFileSync(workerFile, worker!)
  writeFileSync(join(target.directory, 'connector.json'), connector!)
  writeFileSync(join(target.directory, 'offsets.jq'), offsets!)
  const getOffsets = javaArguments('kafka-get-offsets', []).map((word) => `'${word}'`)
  const script = [
    `cd "${target.directory}"`,
    `kavka() { "${process.execPath}" "${kavkaCommand}" "$@"; }`,
    `bin/kafka-get-offsets.sh() { java ${getOffsets.join(' ')} "$@"; }`,
    start,
  ].join('\n')
  const startConnector = () => runCommand('bash', ['-c', script])
  const connect = new JavaProgram('org.apache.kafka.connect.cli.ConnectDistributed', workerFile)
  try {
    await migration.until('Kafka Connect serves', async () => (await fetch(`${rest}/health`)).ok)
    await refusesUnlinkedRecords(migration, startConnector)
    const { exitCode, stdout, stderr } = await startConnector()
    assert.equal(exitCode, 0, stdout + stderr)
    await recordsHaveReturned(migration)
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

/** The status lacks this topic, as it does one that was reversed or created again after the promotion. */
async function refusesUnlinkedRecords(migration: Migration, startConnector: () => Promise<CommandResult>) {
  const topic = 'payments-unlinked'
  await migration.createTopic(topic, 1)
  await write(migration.source.bootstrap, { topic, mode: 'idempotent', from: 0, to: 20 })
  const { exitCode, stderr } = await startConnector()
  assert.notEqual(exitCode, 0)
  assert.match(stderr, /do not end at a promotion in Kafka: payments-unlinked:0$/m)
  throwFirstError(await deleteTopics(migration.sourceClient, [topic]))
  await migration.until('Kafka has deleted the topic', async () => {
    const { stdout } = await runTool('kafka-topics', ['--bootstrap-server', migration.source.bootstrap, '--list'])
    return !stdout.includes(topic)
  })
}

async function recordsHaveReturned(migration: Migration): Promise<void> {
  const topics = (await migration.status()).topics
    .map(({ name }) => name)
    .filter((name) => /^payments(?!.*-repartition)/.test(name))
  const withoutOffsets = async (bootstrap: string) =>
    (await dump(bootstrap, topics)).map(({ offset: _, ...record }) => record)
  const expected = await withoutOffsets(migration.target.bootstrap)
  const actual = await migration.until('the newer records are in Kafka', async () => {
    const records = await withoutOffsets(migration.source.bootstrap)
    return records.length >= expected.length ? records : null
  })
  for (const [index, record] of actual.entries()) assert.deepEqual(record, expected[index])
}
