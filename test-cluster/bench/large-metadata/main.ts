// `npm run bench -- metadata [--brokers N --partitions N --topics N --memory-mb N]`: measures the controller with the
// metadata of a very large cluster. Three controllers and one observer run in this process, in virtual time.
import { parseArgs } from 'node:util'
import { assert } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { enforceHeapCap, reachableBytes } from '../heap-cap.ts'
import { MeteredQuorum, SNAPSHOT_INTERVAL_MS, VOTER_IDS } from './metered-quorum.ts'
import { Operations } from './operations.ts'
import { seededTopics } from './seed.ts'

const REPETITIONS = 100
const { values } = parseArgs({
  options: {
    brokers: { type: 'string', default: '200' },
    partitions: { type: 'string', default: '1000000' },
    topics: { type: 'string', default: '10000' },
    'memory-mb': { type: 'string', default: '3072' },
  },
})
const [brokerCount, partitionCount, topicCount] = [Number(values.brokers), Number(values.partitions), +values.topics]
if (!(brokerCount >= 3 && brokerCount <= 1_000)) throw new Error('--brokers must be between 3 and 1000')
if (!(topicCount >= 1 && partitionCount >= topicCount)) throw new Error('--topics must be between 1 and --partitions')
enforceHeapCap(Number(values['memory-mb']))

const quorum = new MeteredQuorum()
const operations = new Operations(quorum)
const brokerIds = Array.from({ length: brokerCount }, (_, index) => (index + 1) as NodeId)
const members = (): ReturnType<MeteredQuorum['start']>[] => [...quorum.members.values()]

function untilReplayed(): Promise<void> {
  const { offset } = operations.image
  return quorum.until(() => members().every(({ loader }) => loader.publishedImage.offset >= offset))
}

/** The figures are averages over `count` calls of `run`, except for the stall. */
async function measure(operation: string, run: (index: number) => Promise<unknown>, count = 1): Promise<void> {
  for (const member of members()) member.cpuMs = 0
  quorum.stallMs = 0
  const startedMs = quorum.scheduler.monotonicMs()
  for (let index = 0; index < count; index++) await run(index)
  const waitedMs = (quorum.scheduler.monotonicMs() - startedMs) / count
  const cpuMs = Math.max(...members().map((member) => member.cpuMs)) / count
  const figures = [cpuMs, waitedMs, quorum.stallMs].map((ms) => ms.toFixed(ms < 10 ? 1 : 0))
  console.log(`| ${operation} | ${figures.join(' | ')} |`)
}

async function shrinkOneIsr(index: number): Promise<void> {
  const topic = operations.image.topics.byName.get(`small-${index}`)!
  const partition = topic.partitions[0]!
  await operations.alterIsrs([{ topic, partition, isr: [partition.leader!] }])
}

async function writeSnapshot(): Promise<void> {
  await operations.createTopic(`after-offset-${operations.image.offset}`, 1)
  const { offset } = operations.image
  await quorum.until(() => members().every(({ snapshot }) => snapshot !== null && snapshot.offset >= offset))
}

async function seed(): Promise<void> {
  const chunks = seededTopics(operations.image, topicCount, partitionCount)
  for (const { loader } of members()) {
    const snapshotState = loader.snapshotState.bind(loader)
    loader.snapshotState = () => [...snapshotState(), ...chunks]
  }
  await quorum.sleep(SNAPSHOT_INTERVAL_MS)
  await writeSnapshot()
  await quorum.sleep(1_000)
  await quorum.restartAll()
  await untilReplayed()
  assert(operations.image.index.partitionCount > partitionCount, 'the controllers have loaded the seeded partitions')
}

async function failOver(): Promise<void> {
  quorum.kill(quorum.active!.driver.role.leaderId!)
  await quorum.until(() => quorum.active !== undefined)
  await operations.createTopic('first-after-failover', 1)
}

for (const id of VOTER_IDS) quorum.start(id)
await quorum.until(() => quorum.active !== undefined && operations.image.features.size > 0)
for (const id of brokerIds) await operations.register(id)
for (const id of brokerIds) await operations.heartbeat(id)
const emptyBytes = reachableBytes()
await seed()

console.log(`${brokerCount} brokers, ${partitionCount} partitions in ${topicCount} topics, replication factor 3`)
console.log('| operation | CPU of the busiest node, ms | network, disk and timers, ms | longest stall, ms |')
console.log('|---|---:|---:|---:|')
await measure('create a topic with 100 partitions', (index) => operations.createTopic(`medium-${index}`, 100), 10)
await measure('create a topic with one partition', (index) => operations.createTopic(`small-${index}`, 1), REPETITIONS)
await measure('shrink one ISR', shrinkOneIsr, REPETITIONS)
await measure('heartbeat', (index) => operations.heartbeat(brokerIds[index]!), brokerCount)

const victim = brokerIds[0]!
const replicaCount = operations.image.index.byReplica.get(victim)!.size
await measure(`fence a broker with ${replicaCount} replicas`, () =>
  operations.heartbeat(victim, true).then(untilReplayed),
)
assert(!operations.image.index.leaderCounts.has(victim), 'a fenced broker leads no partition')
await measure('unfence it', () => operations.heartbeat(victim).then(untilReplayed))
await measure('add it to all its ISRs', () => operations.alterIsrs(operations.rejoiningOf(victim)))
await measure('return its leaderships', () => quorum.until(() => operations.image.index.imbalanced.size === 0))

await quorum.sleep(SNAPSHOT_INTERVAL_MS)
await measure('write a snapshot', writeSnapshot)
await quorum.sleep(1_000)
const controllerBytes = (reachableBytes() - emptyBytes) / VOTER_IDS.length
const snapshotBytes = quorum.active!.snapshot!.bytes

const observer = quorum.start(victim)
await measure('transfer it to a new broker', () => quorum.until(() => observer.hasDownloadedSnapshot))
await measure('load it', untilReplayed)
assert(observer.loader.image.index.partitionCount === operations.image.index.partitionCount, 'the snapshot is complete')
await measure('controller failover, until the next change is committed', failOver)

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(0)} MB`
console.log(`Snapshot: ${megabytes(snapshotBytes)}`)
console.log(`Memory per controller, with its simulated disk: ${megabytes(controllerBytes)}`)
console.log(`Peak resident memory of all four nodes: ${megabytes(process.resourceUsage().maxRSS * 1024)}`)
