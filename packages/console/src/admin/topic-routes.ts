import { createPartitions, createTopics, deleteTopics } from '@kavka/client'
import { route } from '@kavka/http'
import type { Route } from '@kavka/http'
import { deleteRecordsChange } from '@kavka/operations'
import { authorizedOperations } from '../authorized-operations.ts'
import type { ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/topics.ts'
import type { TimelineRecorder } from '../overview/timeline-recorder.ts'
import { changeRoutes } from './change-routes.ts'
import { checked } from './checked.ts'
import { existingTopic, rejectInternalTopic, WRITE_TIMEOUT } from './partitions.ts'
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
    route({ ...contract.getTopicGroups, handle: ({ kafka, params }) => groupsOfTopic(node, kafka, params.topic) }),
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
  ...changeRoutes({
    ...contract.deleteRecords,
    change: deleteRecordsChange,
    inputOf: ({ params: { topic }, body }) => ({ topic, ...body, isInternal: node.isInternalTopic(topic) }),
    responseOf: (starts) => ({
      partitions: starts.map(({ partition, offset }) => ({ partition, startOffset: offset })),
    }),
  }),
]
