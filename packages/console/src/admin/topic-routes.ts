import { createPartitions, createTopics, deleteRecords, deleteTopics } from '@kavka/client'
import { route } from '@kavka/http'
import type { Route } from '@kavka/http'
import { authorizedOperations } from '../authorized-operations.ts'
import type { ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/topics.ts'
import type { TimelineRecorder } from '../overview/timeline-recorder.ts'
import { checked } from './checked.ts'
import { existingTopic, partitionsOf, rejectInternalTopic, resolve, WRITE_TIMEOUT } from './partitions.ts'
import { describeTopic, groupsOfTopic, producersOfTopic, summarize } from './topic-views.ts'

export function topicRoutes(node: ConsoleNode, recorder: TimelineRecorder): readonly Route[] {
  return [
    route({
      ...contract.listTopics,
      handle: async (context) => {
        const access = node.accessOf(context)
        const topics = [...node.image().topics.byName.values()].filter(({ name }) => access.mayDescribeTopic(name))
        return {
          topics: await summarize(
            node,
            context.kafka,
            recorder,
            topics.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
          ),
        }
      },
    }),
    route({
      ...contract.getTopic,
      handle: async (context) => ({
        ...(await describeTopic(node, context.kafka, recorder, context.params.topic)),
        authorizedOperations: authorizedOperations(node.accessOf(context), {
          type: 'Topic',
          name: context.params.topic,
        }),
      }),
    }),
    route({ ...contract.getTopicGroups, handle: ({ kafka, params }) => groupsOfTopic(kafka, params.topic) }),
    route({ ...contract.getTopicProducers, handle: ({ kafka, params }) => producersOfTopic(kafka, params.topic) }),
    ...writeRoutes(node),
  ]
}

const writeRoutes = (node: ConsoleNode): readonly Route[] => [
  route({
    ...contract.createTopic,
    handle: async ({ kafka, body }) => checked(await createTopics(kafka, [body], WRITE_TIMEOUT)),
  }),
  route({
    ...contract.deleteTopic,
    handle: async ({ kafka, params }) => checked(await deleteTopics(kafka, [params.topic], WRITE_TIMEOUT)),
  }),
  route({
    ...contract.addPartitions,
    handle: async ({ kafka, params, body }) => {
      rejectInternalTopic(node, params.topic, 'add partitions to')
      const { name, partitions } = await existingTopic(kafka, params.topic)
      const count = Math.min(2 ** 31 - 1, partitions.length + body.add)
      return checked(await createPartitions(kafka, [{ name, count }], WRITE_TIMEOUT))
    },
  }),
  route({
    ...contract.deleteRecords,
    handle: async ({ kafka, params, body }) => {
      rejectInternalTopic(node, params.topic, 'delete records of')
      const resolved = await resolve(kafka, await partitionsOf(kafka, params.topic, body.partitions), body.before)
      const results = await deleteRecords(
        kafka,
        resolved.map((one) => ({ ...one, beforeOffset: one.offset })),
        WRITE_TIMEOUT,
      )
      const partitions = results.map(({ item, value, error }) => {
        if (value === null) throw error!
        return { partition: item.partition, startOffset: value }
      })
      return { partitions }
    },
  }),
]
