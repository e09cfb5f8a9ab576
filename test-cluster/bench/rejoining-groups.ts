// `npm run bench -- groups [--groups N --protocol classic|consumer --resume --memory-mb N --kavka PATH]`: kills the one
// of three nodes that coordinates all groups. Each group has one member with its own connection, which then rejoins and
// commits. With `--resume`, members continue in their generation instead of rebalancing.
import { parseArgs } from 'node:util'
import { coordinatorPartitionFor, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { eventually } from '../support/process/eventually.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { CappedRun, cappedRunOptions } from './capped-run.ts'
import { RejoiningMember } from './rejoining-member.ts'

const TOPIC = 'work'
const VICTIM = 3
const POLL = { withinMs: 120_000, everyMs: 20 }
const { values } = parseArgs({
  options: {
    ...cappedRunOptions,
    groups: { type: 'string', default: '2000' },
    protocol: { type: 'string', default: 'classic' },
    resume: { type: 'boolean', default: false },
  },
})
const { protocol } = values
if (protocol !== 'classic' && protocol !== 'consumer') throw new Error('--protocol must be classic or consumer')

const cluster = await ProcessCluster.create({
  properties: { 'offsets.topic.num.partitions': '50', 'group.initial.rebalance.delay.ms': '3000' },
})
const run = new CappedRun(cluster, values)
const client = new ClusterClient(cluster.bootstrap)
const members: RejoiningMember[] = []

async function groupIdsOfVictim(): Promise<readonly string[]> {
  const partitions = await eventually(
    async () => {
      await (await client.anyConnection()).requestInVersion('FindCoordinator', 4, { coordinatorKeys: ['any'] })
      const all = await client.partitions(GROUP_METADATA_TOPIC)
      return all.length > 0 && all.every(({ leaderId }) => leaderId >= 0) ? all : null
    },
    { what: `${GROUP_METADATA_TOPIC} has leaders`, ...POLL },
  )
  const leaders = new Map(partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId]))
  const groupIds: string[] = []
  for (let index = 0; groupIds.length < Number(values.groups); index++)
    if (leaders.get(coordinatorPartitionFor(`group-${index}`, leaders.size)) === VICTIM) groupIds.push(`group-${index}`)
  return groupIds
}

async function untilAllCommit(isCoordinator: (nodeId: number | null) => boolean): Promise<string> {
  const what = 'every group has committed an offset'
  await eventually(() => members.every(({ coordinatorId }) => isCoordinator(coordinatorId)), { what, ...POLL })
  return `${members.reduce((sum, { lostSessions }) => sum + lostSessions, 0)} members were dropped from their group`
}

try {
  await run.start()
  await client.createTopic(TOPIC, { partitions: 12, replicationFactor: 3 })
  const groupIds = await groupIdsOfVictim()
  await run.begin(`${groupIds.length} groups, ${protocol} protocol`)
  await run.measure('first join', () => {
    for (const groupId of groupIds)
      members.push(new RejoiningMember({ groupId, topic: TOPIC, protocol, rejoins: !values.resume }, client))
    return untilAllCommit((nodeId) => nodeId === VICTIM)
  })
  await run.measure(`${values.resume ? 'resume' : 'rejoin'} after kill -9`, async () => {
    await cluster.node(VICTIM).signal('SIGKILL')
    for (const member of members) member.wake()
    return untilAllCommit((nodeId) => nodeId !== null && nodeId !== VICTIM)
  })
} finally {
  for (const member of members) member.stop()
  client.close()
  await cluster.dispose()
}
