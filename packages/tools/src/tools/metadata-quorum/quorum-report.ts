import { DESCRIBE_QUORUM_REQUEST, throwUnlessNone } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { addressText } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import type { DescribeQuorumResponse } from '@kavka/protocol'
import { formatTable } from '../../text/print-table.ts'
import type { Terminal } from '../../tool.ts'

type Quorum = DescribeQuorumResponse['topics'][number]['partitions'][number]
type Replica = Quorum['currentVoters'][number]

/** `describe --status`. */
export async function printStatus(client: KafkaClient, terminal: Terminal): Promise<void> {
  const { clusterId } = await client.refresh([])
  const { quorum, nodes } = await describeQuorum(client)
  const leader = leaderOf(quorum)
  const slowest = quorum.currentVoters.reduce((last, voter) => (voter.logEndOffset < last.logEndOffset ? voter : last))
  const lagMs =
    leader.lastCaughtUpTimestamp >= 0 && slowest.lastCaughtUpTimestamp >= 0
      ? leader.lastCaughtUpTimestamp - slowest.lastCaughtUpTimestamp
      : -1
  const list = (replicas: readonly Replica[]) =>
    `[${replicas.map((replica) => describeReplica(replica, nodes)).join(', ')}]`
  const rows = [
    ['ClusterId', clusterId],
    ['LeaderId', quorum.leaderId],
    ['LeaderEpoch', quorum.leaderEpoch],
    ['HighWatermark', quorum.highWatermark],
    ['MaxFollowerLag', leader.logEndOffset - slowest.logEndOffset],
    ['MaxFollowerLagTimeMs', leader === slowest ? 0 : lagMs],
    ['CurrentVoters', list(quorum.currentVoters)],
    ['CurrentObservers', list(quorum.observers)],
  ]
  terminal.out(rows.map(([title, value]) => `${`${title}:`.padEnd(24)}${value}\n`).join(''))
}

/** `describe --replication`. */
export async function printReplication(client: KafkaClient, isReadable: boolean, terminal: Terminal): Promise<void> {
  const { quorum } = await describeQuorum(client)
  const leader = leaderOf(quorum)
  const nowMs = client.scheduler.wallMs()
  const time = (timestamp: number) =>
    timestamp < 0 ? '-1' : isReadable ? `${Math.max(0, Math.trunc(nowMs) - timestamp)} ms ago` : String(timestamp)
  const followers = quorum.currentVoters.filter((voter) => voter !== leader)
  const text = formatTable([leader, ...followers, ...quorum.observers], {
    NodeId: (one) => one.replicaId,
    DirectoryId: (one) => one.replicaDirectoryId,
    LogEndOffset: (one) => one.logEndOffset,
    Lag: (one) => leader.logEndOffset - one.logEndOffset,
    LastFetchTimestamp: (one) => time(one.lastFetchTimestamp),
    LastCaughtUpTimestamp: (one) => time(one.lastCaughtUpTimestamp),
    Status: (one) => (one === leader ? 'Leader' : followers.includes(one) ? 'Follower' : 'Observer'),
  })
  terminal.out(text)
}

async function describeQuorum(
  client: KafkaClient,
): Promise<{ readonly quorum: Quorum; readonly nodes: DescribeQuorumResponse['nodes'] }> {
  // With --bootstrap-controller, only the active controller can respond.
  const { topics, nodes } = await client.toController('DescribeQuorum', DESCRIBE_QUORUM_REQUEST)
  const quorum = topics[0]!.partitions[0]!
  throwUnlessNone(quorum.errorCode, quorum.errorMessage)
  return { quorum, nodes }
}

function leaderOf({ currentVoters, leaderId }: Quorum): Replica {
  return currentVoters.find(({ replicaId }) => replicaId === leaderId) ?? currentVoters[0]!
}

function describeReplica({ replicaId, replicaDirectoryId }: Replica, nodes: DescribeQuorumResponse['nodes']): string {
  const listeners = nodes.find(({ nodeId }) => nodeId === replicaId)?.listeners ?? []
  const directory = replicaDirectoryId === ZERO_UUID ? '' : `, "directoryId": "${replicaDirectoryId}"`
  const endpoints = listeners.map((one) => `"${one.name}://${addressText(one)}"`)
  return `{"id": ${replicaId}${directory}${endpoints.length === 0 ? '' : `, "endpoints": [${endpoints.join(', ')}]`}}`
}
