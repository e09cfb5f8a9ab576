import * as z from 'zod'
import { configChanges, configList, count, done, int32, topicPartition } from './fields.ts'

const brokerList = z.object({
  brokers: z.array(
    z.object({
      id: z.number(),
      host: z.string(),
      port: z.number(),
      rack: z.string().nullable(),
      otherProcesses: z.array(z.number()).describe('The other brokers of the same host (kavka.processes)'),
      state: z.enum(['up', 'fenced']),
      leaders: z.number(),
      replicas: z.number(),
      logDirs: z.array(
        z.object({
          path: z.string(),
          state: z.enum(['online', 'cordoned', 'offline']),
          sizeBytes: z.number(),
          totalBytes: count,
          usableBytes: count,
        }),
      ),
    }),
  ),
  unreachableBrokers: z.array(z.number()).describe('The brokers whose log directories are missing'),
})

const quorum = z.object({
  leaderId: z.number(),
  leaderEpoch: z.number(),
  highWatermark: z.number(),
  replicas: z.array(
    z.object({
      id: z.number(),
      role: z.enum(['leader', 'follower', 'observer']),
      logEndOffset: count,
      lag: count,
      lastFetchMs: count,
    }),
  ),
})

const brokerIds = z.array(z.number())
const reassignmentList = z.object({
  reassignments: z.array(topicPartition.extend({ replicas: brokerIds, adding: brokerIds, removing: brokerIds })),
})
/** Null replicas cancel the reassignment. */
const reassignment = topicPartition.extend({ replicas: z.array(int32).min(1).nullable() })
const election = z.object({ elected: z.number() })

const clientList = z.object({
  clients: z.array(
    z.object({
      broker: z.number(),
      listener: z.string(),
      principal: z.string(),
      host: z.string(),
      clientId: z.string(),
      softwareName: z.string(),
      softwareVersion: z.string(),
      connections: z.number(),
    }),
  ),
  /** Brokers whose clients are missing from the list. */
  unreachableBrokers: brokerIds,
})

const nodeList = z.object({
  nodes: z.array(
    z.object({
      id: z.number(),
      state: z.enum(['running', 'paused', 'stopped']),
      pid: count,
      consoleUrl: z.string().nullable(),
    }),
  ),
})
const nodeAction = z.enum(['kill', 'pause', 'resume', 'restart'])

const params = z.object({ id: z.coerce.number().pipe(int32) })
export const listBrokers = { method: 'GET', path: '/brokers', summary: 'List brokers', response: brokerList } as const
export const getBrokerConfigs = {
  method: 'GET',
  path: '/brokers/:id/configs',
  summary: 'List the settings of a broker',
  params,
  response: configList,
} as const
export const alterBrokerConfigs = {
  method: 'PATCH',
  path: '/brokers/:id/configs',
  summary: 'Change dynamic settings of a broker',
  params,
  body: configChanges,
  response: done,
} as const
export const getQuorum = {
  method: 'GET',
  path: '/quorum',
  summary: 'Describe the controller quorum',
  response: quorum,
} as const
export const listReassignments = {
  method: 'GET',
  path: '/reassignments',
  summary: 'List reassignments in progress',
  response: reassignmentList,
} as const
export const reassignPartition = {
  method: 'POST',
  path: '/reassignments',
  summary: 'Start or cancel the reassignment of a partition',
  body: reassignment,
  response: done,
} as const
export const electLeaders = {
  method: 'POST',
  path: '/leader-elections',
  summary: 'Elect the preferred leader of every partition',
  response: election,
} as const
export const listClients = {
  method: 'GET',
  path: '/clients',
  summary: 'List connected clients',
  response: clientList,
} as const
export const listNodes = {
  method: 'GET',
  path: '/nodes',
  summary: 'List the processes of kavka cluster',
  response: nodeList,
} as const
export const controlNode = {
  method: 'POST',
  path: '/nodes/:id/:action',
  summary: 'Kill, pause, resume or restart a node of kavka cluster',
  params: params.extend({ action: nodeAction }),
  response: done,
} as const

export type BrokerList = z.infer<typeof brokerList>
export type Quorum = z.infer<typeof quorum>
export type ReassignmentList = z.infer<typeof reassignmentList>
export type Reassignment = z.infer<typeof reassignment>
export type Election = z.infer<typeof election>
export type ClientList = z.infer<typeof clientList>
export type NodeList = z.infer<typeof nodeList>
export type NodeAction = z.infer<typeof nodeAction>
