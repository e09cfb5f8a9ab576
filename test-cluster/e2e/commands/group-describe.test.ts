import {
  alterConfigs,
  alterShareGroupOffsets,
  commitOffsets,
  createTopics,
  deleteRecords,
  describeStreamsGroup,
  KafkaClient,
} from '@kavka/client'
import { startCluster } from '@kavka/kavka/testing'
import { ConfigResourceType } from '@kavka/protocol'
import { eventually } from '../../support/process/eventually.ts'
import { runKavka } from '../../support/process/run-kavka.ts'

test('group describe shows the members and offsets of share and streams groups', async () => {
  const cluster = await startCluster({ properties: { 'group.streams.initial.rebalance.delay.ms': 0 } })
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap.join() })
  const described = async (group: string) =>
    JSON.parse((await runKavka(cluster.bootstrap.join(), `group describe ${group} --json`)).stdout) as unknown[]
  try {
    await createTopics(client, [{ name: 'orders', partitions: 2 }])
    await alterShareGroupOffsets(client, 'workers', [{ topic: 'orders', partition: 0, offset: 0 }])
    const worker = { groupId: 'workers', memberId: 'worker', memberEpoch: 0, subscribedTopicNames: ['orders'] }
    await client.toCoordinator({ type: 'group', key: 'workers' }, 'ShareGroupHeartbeat', worker)
    expect((await described('workers'))[0]).toMatchObject({
      type: 'share',
      members: [{ member: 'worker' }],
      partitions: [{ topic: 'orders', partition: 0, committed: 0, lag: 0 }, { partition: 1 }],
    })

    await commitOffsets(client, 'totals', [{ topic: 'orders', partition: 1, offset: 0 }])
    const topology = { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: ['orders'] }] }
    const member = { groupId: 'totals', memberId: 'app' }
    const joining = {
      topology,
      processId: 'process',
      rebalanceTimeoutMs: 10_000,
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
    }
    let memberEpoch = 0
    await eventually(
      async () => {
        const heartbeat = { ...member, memberEpoch, ...(memberEpoch === 0 && joining) }
        ;({ memberEpoch } = await client.toCoordinator(
          { type: 'group', key: 'totals' },
          'StreamsGroupHeartbeat',
          heartbeat,
        ))
        return (await describeStreamsGroup(client, 'totals')).members[0]!.assignment.activeTasks.length > 0
      },
      { what: 'the member has its tasks' },
    )
    expect((await described('totals'))[0]).toMatchObject({
      type: 'streams',
      partitions: [{ committed: null }, { committed: 0, lag: 0, member: 'app' }],
    })
  } finally {
    client.close()
    await cluster.stop()
  }
}, 30_000)

test('group describe counts the records that await a redrive, and no deleted records', async () => {
  const cluster = await startCluster()
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap.join() })
  const kavka = async (line: string) => (await runKavka(cluster.bootstrap.join(), line)).stdout
  const jobs = { topic: 'jobs', partition: 0 }
  try {
    await createTopics(client, [
      { name: 'jobs', partitions: 2 },
      { name: 'dlq.jobs', partitions: 1, configs: { 'errors.deadletterqueue.group.enable': 'true' } },
    ])
    await alterShareGroupOffsets(client, 'workers', [{ ...jobs, offset: 1 }])
    await commitOffsets(client, 'shop', [{ ...jobs, offset: 1 }])
    await alterConfigs(client, { type: ConfigResourceType.GROUP, name: 'workers' }, [
      ['errors.deadletterqueue.topic.name', 'dlq.jobs'],
    ])
    await Promise.all([kavka('produce jobs -p 0 a b c d e'), kavka('produce dlq.jobs a b c')])
    await deleteRecords(client, [{ ...jobs, beforeOffset: 3 }])

    const workers = await kavka('group describe workers')
    expect(workers).toMatch(/^DLQ +dlq.jobs has 3 records awaiting a redrive/m)
    expect(workers).toMatch(/^lag +2$/m)
    expect(workers).not.toMatch(/share.auto.offset.reset|^- /m)
    expect(JSON.parse(await kavka('group list --json'))).toMatchObject([{ lag: 2 }, { lag: 2 }])

    await commitOffsets(client, 'redrive.dlq.jobs', [{ topic: 'dlq.jobs', partition: 0, offset: 2 }])
    expect(JSON.parse(await kavka('group describe workers shop --json'))).toMatchObject([
      { deadLetterQueue: { topic: 'dlq.jobs', awaitingRedrive: 1 } },
      { lag: 2 },
    ])
  } finally {
    client.close()
    await cluster.stop()
  }
}, 30_000)
