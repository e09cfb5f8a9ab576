/**
 * Migrates three Apache Kafka brokers to Kavka with a cluster link, with SIGKILL on both sides, and then returns.
 * Usage: `npm run scenario -- link-from-kafka [current] [old]`. The default is both: Kafka 4.3, and Kafka 2.1 with
 * ZooKeeper. Needs Java, Maven and Python.
 */
import assert from 'node:assert/strict'
import { fetchCommitted, offsetsAt, OffsetTime } from '@kavka/client'
import { Applications } from './applications.ts'
import { LIBRARIES, RunningConsumers } from './consumers.ts'
import { caughtUp, compareClusters, killLeaders, recreateTopic } from './copy.ts'
import { Migration } from './migration.ts'
import type { Cleanups } from './migration.ts'
import { write } from './records.ts'
import { returnToKafka } from './return-to-kafka.ts'
import { createBulkTopic, createCompactedTopics, createHighEpochTopic, createOldFormatTopics } from './source-topics.ts'

const RELEASES = ['current', 'old']
/** The number of records that a step adds to a topic. */
const STEP = 200

function announce(step: string): void {
  console.log(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${step}`)
}

function writeEpochs(bootstrap: string, step: number, pauseMs = 0): Promise<void> {
  return write(bootstrap, { topic: 'epochs', mode: 'idempotent', from: step * STEP, to: (step + 1) * STEP, pauseMs })
}

/** Returns the results after each of the given numbers of further steps. */
async function undisturbedResults(migration: Migration, steps: readonly number[]) {
  const { bootstrap } = migration.source
  const applications = new Applications(migration, 'reference')
  await applications.createTopics()
  const results = []
  for (const count of steps) {
    await applications.produce(bootstrap, count * STEP)
    await applications.process(bootstrap)
    results.push(await applications.results(bootstrap))
  }
  return results
}

async function fillSource(migration: Migration, applications: Applications): Promise<void> {
  await applications.createTopics()
  await applications.produce(migration.source.bootstrap, STEP)
  await applications.process(migration.source.bootstrap)
  await Promise.all([createCompactedTopics, createBulkTopic, createHighEpochTopic].map((create) => create(migration)))
  if (migration.zooKeeper !== null) await createOldFormatTopics(migration)
}

async function copyWithKills(migration: Migration, applications: Applications): Promise<void> {
  const { bootstrap } = migration.source
  const scope = `--from ${bootstrap} --exclude-topics reference.*`
  console.log(await migration.link(`check ${scope}`))
  await migration.link(`create old ${scope} --throttle 100000`)
  // An election would repair the stale leader epoch in the metadata of Kafka 2.1.
  await migration.until(
    'the topic with high epochs is copied',
    async () =>
      (await offsetsAt(migration.targetClient, [{ topic: 'epochs', partition: 0 }], OffsetTime.LATEST))[0] === STEP,
  )
  for (const [round, topic] of ['epochs', 'payments'].entries()) {
    announce(`Killing both leaders of ${topic} during the copy`)
    const range = { from: (round + 2) * STEP, to: (round + 3) * STEP, pauseMs: 1000 }
    await Promise.all([
      killLeaders(migration, topic),
      applications.produce(bootstrap, STEP, range.pauseMs),
      writeEpochs(bootstrap, round + 1, range.pauseMs),
      write(bootstrap, { ...range, topic: 'compacting', mode: 'transactional', hasTombstones: true }),
      migration.zooKeeper && write(bootstrap, { ...range, topic: 'old-format', mode: 'old-format', codec: 'gzip' }),
    ])
  }
  await migration.link('set old --throttle 0')
  await caughtUp(migration)
}

async function cutOver(migration: Migration): Promise<void> {
  const { source, target, targetClient } = migration
  announce('Switching the addresses of running consumers while the topics are linked')
  const running = new RunningConsumers(migration)
  await running.start()
  for (const library of LIBRARIES)
    await migration.until(
      'the committed offset is copied',
      async () => (await fetchCommitted(targetClient, `${library}-EARLY-subscribe`, null))[0]?.offset === 3 * STEP,
    )
  await running.switchAddresses('EARLY')
  await writeEpochs(source.bootstrap, 3)
  await running.haveReadAllOf(source.bootstrap)
  announce('Promoting, and switching the other running consumers')
  // These consumers keep running in the source, and take their positions along when their addresses switch.
  console.log(await migration.link('promote old --accept group-active --accept group-offsets'))
  await running.switchAddresses('LATE')
  await writeEpochs(target.bootstrap, 4)
  await running.haveReadAllOf(target.bootstrap)
  await running.stop()
}

async function migrate(migration: Migration): Promise<void> {
  const [kafka, kavka] = [migration.source.bootstrap, migration.target.bootstrap]
  const applications = new Applications(migration, 'payments')
  announce('Running the applications undisturbed')
  const [afterMove, afterReturn] = await undisturbedResults(migration, [6, 1])
  announce('Filling the source')
  await fillSource(migration, applications)
  await copyWithKills(migration, applications)
  announce('Running the applications on Kafka while the link copies')
  await applications.process(kafka, 133)
  await applications.produce(kafka, STEP)
  announce('Recreating a topic in the source')
  await recreateTopic(migration)
  announce('Comparing both clusters')
  await compareClusters(migration)
  await cutOver(migration)
  announce('Continuing the applications on Kavka, with and without their local state')
  await applications.produce(kavka, STEP)
  await applications.process(kavka)
  applications.deleteLocalState()
  await applications.produce(kavka, STEP)
  await applications.process(kavka)
  assert.deepEqual(await applications.results(kavka), afterMove)
  announce('Returning to Kafka')
  await returnToKafka(migration, applications)
  await applications.produce(kafka, STEP)
  await applications.process(kafka)
  assert.deepEqual(await applications.results(kafka), afterReturn)
  announce('All results equal those of the undisturbed run')
}

for (const release of process.argv.length > 2 ? process.argv.slice(2) : RELEASES) {
  assert.ok(RELEASES.includes(release), `Unknown release "${release}". Use ${RELEASES.join(' or ')}.`)
  announce(`Starting Kavka and the ${release} release of Apache Kafka`)
  const cleanups: Cleanups = []
  let migration: Migration | undefined
  try {
    migration = await Migration.start(release === 'old', cleanups)
    await migrate(migration)
  } catch (error) {
    if (migration !== undefined) console.error(await migration.diagnostics())
    throw error
  } finally {
    for (const cleanup of cleanups.toReversed()) await cleanup()
  }
}
