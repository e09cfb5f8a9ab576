import * as z from 'zod'
import { count, done, int32, resourceName } from './fields.ts'

const brokerIds = z.array(z.number()).readonly()
const texts = z.array(z.string()).readonly()
const throttle = z.int().min(1).describe('Bytes per second that each broker may send and receive for the moves')
const allProcesses = z.boolean().optional().describe('Include the other brokers of the same host (kavka.processes)')

const intent = z.discriminatedUnion('type', [
  z.object({ type: z.literal('rebalance') }),
  z.object({
    type: z.literal('decommission'),
    brokers: z.array(int32).min(1),
    allProcesses,
    force: z.boolean().optional().describe('Accept that partitions end up in fewer racks'),
    keepController: z.boolean().optional().describe('Leave the nodes in the controller quorum'),
  }),
  z.object({ type: z.literal('drain'), broker: int32, logDir: resourceName }),
  z.object({
    type: z.literal('replication-factor'),
    topics: z.array(resourceName).min(1).nullable().describe('Null selects all topics and the defaults for new ones'),
    replicationFactor: z.int().min(1).max(32_767),
  }),
])
const newOperation = z.object({ intent, throttleBytesPerSecond: throttle.optional() })

const share = z.object({ replicas: z.number(), leaders: z.number(), bytes: z.number() })
const move = z.object({ topic: z.string(), partition: z.number(), bytes: z.number() })
const plan = z.object({
  brokers: z.array(z.object({ id: z.number(), rack: z.string().nullable(), before: share, after: share })).readonly(),
  moves: z.array(move.extend({ from: brokerIds, to: brokerIds })).readonly(),
  diskMoves: z.array(move.extend({ broker: z.number(), from: z.string(), to: z.string() })).readonly(),
  settings: z.array(z.object({ topic: z.string().nullable(), name: z.string(), value: z.string() })).readonly(),
  bottleneckBytes: z.number().describe('The bytes that the busiest broker sends or receives'),
  throttleBytesPerSecond: z.number(),
  isSettled: z.boolean().describe('False if the operation would also wait for reassignments in progress'),
  problems: texts.describe('The reasons why the operation cannot start'),
  warnings: texts,
})

const operation = z.object({
  id: z.number(),
  type: z.string().describe('rebalance, decommission, drain, rebuild or replication-factor'),
  state: z.enum(['running', 'completed', 'cancelled']),
  isAutomatic: z.boolean(),
  brokers: brokerIds,
  topics: texts.nullable(),
  replicationFactor: z.number(),
  keepsController: z.boolean(),
  startedAtMs: z.number(),
  endedAtMs: count,
  movesDone: z.number(),
  bytesDone: z.number(),
})
const progress = z.object({
  movesLeft: z.number(),
  movesInFlight: z.number(),
  bytesLeft: z.number(),
  bytesInFlight: z.number().optional().describe('The bytes that the moves in flight have copied'),
  secondsLeft: count,
  stall: z.object({ reason: z.string(), message: z.string() }).nullable(),
})
const status = z.object({
  operation: operation.nullable().describe('The running operation, or the last one if it ended recently'),
  progress: progress.nullable().describe('Null unless an operation is running and has been planned'),
  modes: z
    .array(z.object({ broker: z.number(), mode: z.enum(['maintenance', 'decommissioning', 'decommissioned']) }))
    .readonly(),
  throttleBytesPerSecond: z.number(),
  isContinuous: z.boolean(),
})
const maintenance = z.object({
  enabled: z.boolean(),
  force: z.boolean().optional().describe('Continue although stopping the broker would cause an outage'),
  allProcesses,
})

const params = z.object({ id: z.coerce.number().pipe(int32) })
export const getPlacement = {
  method: 'GET',
  path: '/placement',
  summary: 'Get the progress of the rebalance, decommission or other placement operation',
  response: status,
} as const
export const planOperation = {
  method: 'POST',
  path: '/placement/plan',
  summary: 'Plan a placement operation without starting it',
  writes: false,
  body: newOperation,
  response: plan,
} as const
export const startOperation = {
  method: 'POST',
  path: '/placement/start',
  summary: 'Start a rebalance, a decommission, the drain of a disk or a change of the replication factor',
  body: newOperation,
  response: z.object({ operationId: count }),
  status: 202,
} as const
export const cancelOperation = {
  method: 'POST',
  path: '/placement/cancel',
  summary: 'Cancel the running operation; completed moves stay',
  response: done,
} as const
export const setThrottle = {
  method: 'PUT',
  path: '/placement/throttle',
  summary: 'Change the throttle of the running operation',
  body: z.object({ throttleBytesPerSecond: throttle }),
  response: done,
} as const
export const setContinuous = {
  method: 'PUT',
  path: '/placement/continuous',
  summary: 'Turn continuous rebalancing on or off',
  body: z.object({ enabled: z.boolean() }),
  response: done,
} as const
export const setMaintenance = {
  method: 'PUT',
  path: '/brokers/:id/maintenance',
  summary: 'Move all leaderships off a broker, or give them back',
  params,
  body: maintenance,
  response: done,
} as const
export const recommissionBroker = {
  method: 'POST',
  path: '/brokers/:id/recommission',
  summary: 'Stop the decommission of a broker, or let a decommissioned broker register again',
  params,
  response: done,
} as const

export type OperationIntent = z.infer<typeof intent>
export type NewOperation = z.infer<typeof newOperation>
export type OperationPlan = z.infer<typeof plan>
export type Operation = z.infer<typeof operation>
export type Placement = z.infer<typeof status>
export type Maintenance = z.infer<typeof maintenance>
