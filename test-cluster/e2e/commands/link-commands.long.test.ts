import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createTopics, deleteRecords, KafkaClient, Producer } from '@kavka/client'
import { alterLink, describeLinks } from '@kavka/operations'
import type { LinkPartitionStatus } from '@kavka/protocol'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { runKavka } from '../../support/process/run-kavka.ts'

let source: ProcessCluster, target: ProcessCluster
let remote: KafkaClient, local: KafkaClient, producer: Producer

beforeAll(async () => {
  source = await ProcessCluster.create({ nodes: 1 })
  target = await ProcessCluster.create({ nodes: 1 })
  remote = new KafkaClient({ 'bootstrap.servers': source.bootstrap })
  local = new KafkaClient({ 'bootstrap.servers': target.bootstrap })
  producer = new Producer({ 'bootstrap.servers': source.bootstrap })
  await Promise.all([source.startAll(), target.startAll()])
}, 60_000)

afterAll(async () => {
  producer.abort()
  remote.close()
  local.close()
  await Promise.all([source.dispose(), target.dispose()])
})

async function kavka(line: string, status = 0, cluster = target): Promise<string> {
  const run = await runKavka(cluster.bootstrap, line)
  if (run.status !== status) throw new Error(`kavka ${line} exited with ${run.status}:\n${run.stdout}${run.stderr}`)
  return run.stdout + run.stderr
}

const produce = () => producer.send({ topic: 'orders', value: Buffer.from('order') })
const metrics = async () => (await fetch(`${target.httpAddress(1)}/metrics`)).text()
const until = (what: string, holds: (partition: LinkPartitionStatus) => boolean) =>
  eventually(async () => holds((await describeLinks(local))[0]!.topics[0]!.partitions[0]!), { what })

test('a link is created, stops, is resolved, promoted, reversed and failed over', async () => {
  await createTopics(remote, [{ name: 'orders', partitions: 1 }])
  await produce()
  expect(await kavka(`link check --from ${source.bootstrap}`)).toContain('A link would copy 1 topic (1 partition')
  expect(await kavka(`link create old --from ${source.bootstrap} --dry-run`)).toContain('Copies 1 topic of cluster')
  expect(await metrics()).not.toMatch(/kavka_link|link-stopped/)
  expect(await kavka(`link create old --from ${source.bootstrap} --no-quotas`)).toContain('with 1 topic: orders')
  await until('the record is copied', ({ progress }) => progress?.endOffset === 1)
  await kavka('link set old --throttle 1MiB')
  expect(await describeLinks(local)).toMatchObject([{ throttle: 2 ** 20, copiesAcls: true, copiesQuotas: false }])

  await kavka('link pause old')
  await Promise.all([produce(), produce()])
  await deleteRecords(remote, [{ topic: 'orders', partition: 0, beforeOffset: 2 }])
  await alterLink(local, 'resume', { name: 'old' })
  await until('the partition stops', ({ state }) => state === 'stopped')
  const [status, health, refusal] = await Promise.all([
    kavka('link status old'),
    kavka('cluster health', 1),
    kavka('link promote old --quiet-period 0', 1),
  ])
  expect(status).toContain(`kavka link resolve old skip --topic orders --brokers ${target.bootstrap}\n`)
  expect(health).toContain('Cluster link old has stopped copying 1 partition of orders')
  expect(refusal).toContain('Cannot promote link old')
  const scraped = await metrics()
  expect(scraped).toContain('kavka_link_stopped_partitions{link="old"} 1\n')
  expect(scraped).toMatch(/^kavka_link_copied_bytes_total\{link="old"\} [1-9]/m)

  await kavka('link resolve old skip --topic orders')
  await until('the link continues', ({ progress }) => progress?.endOffset === 3)
  expect(await kavka('link verify old')).toContain('1 partition: 1 equal')
  expect(await kavka('link promote old --accept lag', 1)).toContain('Cannot accept finding lag')
  expect(await kavka('link promote old --quiet-period 100ms')).toContain('All of them are writable')

  const connector = join(target.directory, 'connector.json')
  const config = {
    'source.cluster.alias': 'kavka',
    'target.cluster.alias': 'kafka',
    topics: 'orders',
    'topics.exclude': '',
  }
  writeFileSync(connector, JSON.stringify({ config }))
  const returnOffsets = `link return-offsets old --connector ${connector}`
  expect(JSON.parse(await kavka(returnOffsets))).toEqual({
    offsets: [{ partition: { cluster: 'kavka', topic: 'orders', partition: 0 }, offset: { offset: 2 } }],
  })
  const verifyReturn = `link verify-return old --connector ${connector}`
  expect(await kavka(verifyReturn)).toContain('is complete')
  await produce()
  expect(await kavka(verifyReturn, 1)).toContain('Only the source has the records from its offset 3 on')
  expect(await kavka(returnOffsets, 1)).toContain('Topic orders ends at offset 4 in partition 0 of the source')
  await eventually(async () => (await metrics()).includes('kavka_link_late_records{link="old"} 1\n'), {
    what: 'the link finds the late write',
  })
  expect(await kavka('cluster health', 1)).toContain('1 late record since the cutover: orders-0 from offset 3')
  const reverse = `link reverse back --from ${target.bootstrap}`
  expect(await kavka(`${reverse} --dry-run`, 0, source)).toContain('set 1 diverged record aside')
  expect(await describeLinks(remote)).toEqual([])
  await kavka(reverse, 0, source)
  expect(await kavka('link failover back', 0, source)).toMatch(/may be missing.*Failed over 1 topic/s)
  await kavka('link delete old')
  expect(await describeLinks(local)).toEqual([])
}, 60_000)

test('the health check warns of an active link whose source is unreachable', async () => {
  const settings = { 'bootstrap.servers': source.bootstrap, 'default.api.timeout.ms': '3000' }
  const properties = Object.entries(settings).map(([name, value]) => ({ name, value: Buffer.from(value) }))
  await alterLink(local, 'create', { name: 'lost', topicPattern: 'none', properties })
  expect(await kavka('cluster health')).not.toContain('Cluster link')
  await source.nodes[0]!.signal('SIGKILL')
  await eventually(
    async () => (await describeLinks(local))[0]!.sync!.problems.some(({ subject }) => subject === 'source'),
    { what: 'the link notices the outage' },
  )
  expect(await kavka('cluster health')).toMatch(/Warning: Cluster link lost cannot follow its source.*link status lost/)
  await alterLink(local, 'pause', { name: 'lost' })
  expect(await kavka('cluster health')).not.toContain('Cluster link')
}, 60_000)
