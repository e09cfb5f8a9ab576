import { alterShareGroupOffsets, commitOffsets, deleteGroup } from '@kavka/client'
import { redrive, RedriveError } from '@kavka/coordinator'
import type { KafkaClient } from '@kavka/client'
import { HttpError, route } from '@kavka/http'
import type { Route } from '@kavka/http'
import { topicPartitionName } from '@kavka/protocol'
import type { GroupDetailReport } from '@kavka/protocol'
import { authorizedOperations } from '../authorized-operations.ts'
import type { ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/groups.ts'
import { describeGroup, listGroups, reportOfGroup } from './group-views.ts'
import { existingTopic, partitionsOf, resolve, WRITE_TIMEOUT } from './partitions.ts'

async function planReset(
  kafka: KafkaClient,
  group: GroupDetailReport,
  { to, topics }: contract.OffsetReset,
): Promise<contract.ResetPlan> {
  const named = await Promise.all(Array.from(new Set(topics), (topic) => partitionsOf(kafka, topic)))
  const partitions =
    topics === undefined ? group.partitions.filter(({ committedOffset }) => committedOffset !== null) : named.flat()
  if (partitions.length === 0)
    throw new HttpError(400, 'INVALID_REQUEST', `Group ${group.id} has no committed offsets: name the topics to reset`)
  const before = new Map(group.partitions.map((one) => [topicPartitionName(one), one.committedOffset]))
  const planned = (await resolve(kafka, partitions, to)).map(({ topic, partition, offset, remaining }) => ({
    topic,
    partition,
    before: before.get(topicPartitionName({ topic, partition })) ?? null,
    after: offset,
    lagAfter: remaining,
  }))
  return {
    partitions: planned.toSorted((a, b) =>
      a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
    ),
  }
}

const redriveRoute = route({
  ...contract.redriveTopic,
  handle: async ({ kafka, params: { topic }, body, openConsumer, openProducer }) => {
    for (const name of [topic, body.to ?? topic]) await existingTopic(kafka, name)
    const consumer = (more = {}) => openConsumer({ 'enable.auto.commit': 'false', ...more })
    const deadLetters = consumer({ 'isolation.level': 'read_committed' })
    const clients = { deadLetters, originals: consumer(), properties: {}, openProducer, warn: () => {} }
    try {
      const { sent, skipped, rejected } = await redrive(topic, { ...body, num: body.limit }, clients)
      return { sent: sent.values().reduce((sum, count) => sum + count, 0), skipped, rejected }
    } catch (error) {
      throw error instanceof RedriveError ? new HttpError(409, 'REDRIVE_FAILED', error.message) : error
    }
  },
})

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
    route({
      ...contract.deleteGroup,
      handle: async ({ kafka, params }) => {
        await deleteGroup(kafka, params.group, WRITE_TIMEOUT)
        return { ok: true } as const
      },
    }),
    route({
      ...contract.previewOffsetReset,
      handle: async ({ kafka, params, body }) => planReset(kafka, await reportOfGroup(kafka, params.group), body),
    }),
    route({
      ...contract.resetOffsets,
      handle: async ({ kafka, params, body }) => {
        const group = await reportOfGroup(kafka, params.group)
        if (group.memberCount > 0)
          throw new HttpError(
            409,
            'NON_EMPTY_GROUP',
            `Group ${group.id} has members: stop them before resetting its offsets`,
          )
        const plan = await planReset(kafka, group, body)
        const offsets = plan.partitions.map(({ topic, partition, after }) => ({ topic, partition, offset: after }))
        if (group.type === 'share') await alterShareGroupOffsets(kafka, group.id, offsets, WRITE_TIMEOUT)
        else await commitOffsets(kafka, group.id, offsets, undefined, WRITE_TIMEOUT)
        return plan
      },
    }),
    redriveRoute,
  ]
}
