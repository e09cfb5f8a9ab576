import { route } from '@kavka/http'
import type { Route } from '@kavka/http'
import { addPartitionsChange, createTopicsChange, deleteRecordsChange, deleteTopicsChange } from '@kavka/operations'
import { authorizedOperations } from '../authorized-operations.ts'
import type { ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/topics.ts'
import type { TimelineRecorder } from '../overview/timeline-recorder.ts'
import { changeRoutes } from './change-routes.ts'
import { checked } from './checked.ts'
import { rejectInternalTopic, WRITE_TIMEOUT } from './partitions.ts'
import { describeTopic, groupsOfTopic, producersOfTopic, summarize } from './topic-views.ts'

export function topicRoutes(node: ConsoleNode, recorder: TimelineRecorder): readonly Route[] {
  return [
    route({
      ...contract.listTopics,
      handle: (context) => {
        const access = node.accessOf(context)
        const topics = [...node.image().topics.byName.values()].filter(({ name }) => access.mayDescribeTopic(name))
        const sorted = topics.toSorted((a, b) => (a.name < b.name ? -1 : 1))
        return summarize(node, context.kafka, recorder, sorted)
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
  ...changeRoutes({
    ...contract.createTopic,
    change: createTopicsChange,
    inputOf: ({ body }) => ({ topics: [body], ...WRITE_TIMEOUT }),
    responseOf: checked,
  }),
  ...changeRoutes({
    ...contract.deleteTopic,
    change: deleteTopicsChange,
    inputOf: ({ params }) => ({ topics: [params.topic], ...WRITE_TIMEOUT }),
    responseOf: checked,
  }),
  ...changeRoutes({
    ...contract.addPartitions,
    change: addPartitionsChange,
    inputOf: ({ params: { topic }, body: { add } }) => {
      rejectInternalTopic(node, topic, 'add partitions to')
      return { topics: [{ name: topic, add }], ...WRITE_TIMEOUT }
    },
    responseOf: checked,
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
