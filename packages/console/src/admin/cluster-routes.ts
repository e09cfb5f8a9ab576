/** Brokers, the quorum, reassignments and connected clients. */
import { describeCluster, describeLogDirs, listReassignments, nullIfFailed, requestQuorum } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { route } from '@kavka/http'
import type { Route, RouteContext } from '@kavka/http'
import { describeTop, groupedByHost, preferredElectionChange, reassignmentChange } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/cluster.ts'
import { getTop } from '../contracts/top.ts'
import { changeRoutes } from './change-routes.ts'
import { BROKER_TIMEOUT, fromEveryBroker, reportsOf } from './every-broker.ts'
import { READ_TIMEOUT } from './partitions.ts'

function known(value: number | undefined): number | null {
  return value === undefined || value < 0 ? null : value
}

async function listBrokers(node: ConsoleNode, context: RouteContext): Promise<contract.BrokerList> {
  const { kafka } = context
  const [brokers, directories] = await Promise.all([
    describeCluster(kafka, { ...READ_TIMEOUT, includeFencedBrokers: true }),
    fromEveryBroker(kafka, (id) => describeLogDirs(kafka, id, null, BROKER_TIMEOUT).catch(nullIfFailed)),
  ])
  const access = node.accessOf(context)
  const partitions = [...node.image().topics.byName.values()].flatMap((topic) =>
    access.mayDescribeTopic(topic.name) ? topic.partitions : [],
  )
  const hosts = groupedByHost(brokers.map(({ brokerId: id, host }) => ({ id, host })))
  return {
    brokers: brokers.map(({ brokerId: id, host, port, rack, isFenced }) => ({
      id,
      host,
      port,
      rack,
      otherProcesses: hosts.find((ids) => ids.includes(id))!.filter((other) => other !== id),
      state: isFenced ? 'fenced' : 'up',
      leaders: partitions.filter(({ leader }) => leader === id).length,
      replicas: partitions.filter(({ replicas }) => replicas.some((replica) => replica === id)).length,
      logDirs: (directories.find(({ broker }) => broker === id)?.value ?? []).map((directory) => ({
        path: directory.logDir,
        state: directory.errorCode !== ErrorCode.NONE ? 'offline' : directory.isCordoned ? 'cordoned' : 'online',
        sizeBytes: directory.replicas.reduce((sum, one) => sum + one.partitionSize, 0),
        totalBytes: known(directory.totalBytes),
        usableBytes: known(directory.usableBytes),
      })),
    })),
    unreachableBrokers: brokers
      .filter(
        ({ brokerId, isFenced }) =>
          isFenced ||
          (access.may('Describe') && !directories.some(({ broker, value }) => broker === brokerId && value !== null)),
      )
      .map(({ brokerId }) => brokerId),
  }
}

async function describeQuorum(kafka: KafkaClient): Promise<contract.Quorum> {
  const { topics } = await requestQuorum(kafka, READ_TIMEOUT)
  const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = topics[0]!.partitions[0]!
  const leaderEnd = currentVoters.find(({ replicaId }) => replicaId === leaderId)?.logEndOffset ?? highWatermark
  const replicas = [...currentVoters, ...observers].map(
    ({ replicaId: id, logEndOffset, lastFetchTimestamp }, index): contract.Quorum['replicas'][number] => ({
      id,
      role: index >= currentVoters.length ? 'observer' : id === leaderId ? 'leader' : 'follower',
      logEndOffset: known(logEndOffset),
      lag: logEndOffset < 0 ? null : Math.max(0, leaderEnd - logEndOffset),
      lastFetchMs: known(lastFetchTimestamp),
    }),
  )
  return { leaderId, leaderEpoch, highWatermark, replicas: replicas.toSorted((a, b) => a.id - b.id) }
}

const reassignmentRoutes = [
  route({
    ...contract.listReassignments,
    handle: async ({ kafka }) => ({ reassignments: await listReassignments(kafka, null, READ_TIMEOUT) }),
  }),
  ...changeRoutes({
    ...contract.reassignPartition,
    change: reassignmentChange,
    inputOf: ({ body }) => body,
    responseOf: () => ({ ok: true }) as const,
  }),
  ...changeRoutes({
    ...contract.electLeaders,
    change: preferredElectionChange,
    inputOf: () => ({}),
    responseOf: (elected) => ({ elected }),
  }),
]

export function clusterRoutes(node: ConsoleNode): readonly Route[] {
  return [
    route({ ...contract.listBrokers, handle: (context) => listBrokers(node, context) }),
    route({ ...contract.getQuorum, handle: ({ kafka }) => describeQuorum(kafka) }),
    ...reassignmentRoutes,
    route({ ...getTop, handle: ({ kafka, query }) => describeTop(kafka, query) }),
    route({
      ...contract.listClients,
      handle: async ({ kafka }) => {
        const reports = await reportsOf(kafka, 'clients', null)
        return {
          clients: reports.flatMap(({ broker, value }) => (value ?? []).map((client) => ({ broker, ...client }))),
          unreachableBrokers: reports.filter(({ value }) => value === null).map(({ broker }) => broker),
        }
      },
    }),
  ]
}
