import { HttpError, route } from '@kavka/http'
import type { Route } from '@kavka/http'
import {
  deleteGroupsChange,
  planChange,
  redriveChange,
  RedriveError,
  seekGroupChange,
  withLagAfter,
} from '@kavka/operations'
import type { RedriveClients } from '@kavka/operations'
import { authorizedOperations } from '../authorized-operations.ts'
import type { ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/groups.ts'
import { changeRoutes } from './change-routes.ts'
import { describeGroup, listGroups } from './group-views.ts'

const redriveRoutes = changeRoutes({
  ...contract.redriveTopic,
  change: {
    ...redriveChange,
    apply: (...all: Parameters<typeof redriveChange.apply>) =>
      redriveChange.apply(...all).catch((error: unknown) => {
        throw error instanceof RedriveError ? new HttpError(409, 'REDRIVE_FAILED', error.message) : error
      }),
  },
  inputOf: ({ params: { topic }, body: { limit, ...body }, openConsumer, openProducer }) => {
    const open = (more = {}) => openConsumer({ 'enable.auto.commit': 'false', ...more })
    const deadLetters = open({ 'isolation.level': 'read_committed', 'auto.offset.reset': 'earliest' })
    const clients: RedriveClients = { deadLetters, originals: open(), properties: {}, openProducer, warn: () => {} }
    return { topic, ...body, num: limit, clients }
  },
  responseOf: ({ sent, skipped, rejected }) => {
    return { sent: sent.values().reduce((sum, count) => sum + count, 0), skipped, rejected }
  },
})

const resetRoutes = [
  route({
    ...contract.previewOffsetReset,
    handle: async ({ kafka, params: { group }, body }) => {
      const { steps } = await planChange(kafka, seekGroupChange, { group, ...body, mustExist: true })
      return { partitions: await withLagAfter(kafka, steps.moves) }
    },
  }),
  ...changeRoutes({
    ...contract.resetOffsets,
    change: {
      ...seekGroupChange,
      // The lag is read first, so that a failure to read it is not reported after the change.
      async apply(...[kafka, steps, input]: Parameters<typeof seekGroupChange.apply>) {
        const partitions = await withLagAfter(kafka, steps.moves)
        await seekGroupChange.apply(kafka, steps, input)
        return partitions
      },
    },
    inputOf: ({ params: { group }, body }) => ({ group, ...body, mustExist: true }),
    responseOf: (partitions) => ({ partitions }),
  }),
]

export function groupRoutes(node: ConsoleNode): readonly Route[] {
  return [
    route({ ...contract.listGroups, handle: ({ kafka }) => listGroups(kafka, node) }),
    route({
      ...contract.getGroup,
      handle: async (context) => {
        const [access, name] = [node.accessOf(context), context.params.group]
        const group = await describeGroup(context.kafka, name, access.mayDescribeTopic)
        return { ...group, authorizedOperations: authorizedOperations(access, { type: 'Group', name }) }
      },
    }),
    ...changeRoutes({
      ...contract.deleteGroup,
      change: deleteGroupsChange,
      inputOf: ({ params: { group } }) => ({ groups: [group] }),
      responseOf: ([result]) => {
        if (result!.error !== null) throw result!.error
        return { ok: true } as const
      },
    }),
    ...resetRoutes,
    ...redriveRoutes,
  ]
}
