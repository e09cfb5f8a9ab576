/** The admin client of kafkajs. */
import type { KafkaClient } from '@kavka/client'
import { checkOptions } from '../base/arguments.ts'
import type { ClientContext } from '../base/context.ts'
import { Emitter } from '../base/emitter.ts'
import { LazyClient } from '../base/lazy-client.ts'
import type { Admin, AdminConfig, AdminEvents } from '../types/admin.ts'
import { createAcls, deleteAcls, describeAcls } from './acls.ts'
import { alterConfigs, describeConfigs } from './configs.ts'
import { fetchOffsets, resetOffsets, setOffsets } from './group-offsets.ts'
import { deleteGroups, describeGroups, listGroups } from './groups.ts'
import { describeCluster, fetchTopicMetadata, listTopics } from './metadata.ts'
import { alterPartitionReassignments, listPartitionReassignments } from './reassignments.ts'
import { deleteTopicRecords, fetchTopicOffsets, fetchTopicOffsetsByTimestamp } from './topic-offsets.ts'
import { createPartitions, createTopics, deleteTopics } from './topics.ts'

const EVENTS: AdminEvents = {
  CONNECT: 'admin.connect',
  DISCONNECT: 'admin.disconnect',
  REQUEST: 'admin.network.request',
  REQUEST_TIMEOUT: 'admin.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'admin.network.request_queue_size',
}

export function createAdmin(context: ClientContext, config: AdminConfig = {}): Admin {
  checkOptions('admin', config, ['retry'])
  const logger = context.logger.namespace('Admin')
  const emitter = new Emitter('admin', EVENTS, logger)
  const client = new LazyClient(context, emitter, { retry: config.retry })
  const disconnect = async (): Promise<void> => {
    await client.close()
    emitter.emit(EVENTS.DISCONNECT)
  }
  return {
    ...operationsOf(client),
    connect: async (options) => {
      await client.connect(options?.signal)
      emitter.emit(EVENTS.CONNECT)
    },
    disconnect,
    [Symbol.asyncDispose]: disconnect,
    on: emitter.on,
    events: EVENTS,
    logger: () => logger,
  }
}

function operationsOf(client: LazyClient) {
  const bound =
    <Args extends unknown[], Result>(operation: (core: KafkaClient, ...args: Args) => Promise<Result>) =>
    (...args: Args): Promise<Result> =>
      client.call((core) => operation(core, ...args), (args[0] as { signal?: AbortSignal } | undefined)?.signal)
  return {
    describeCluster: bound(describeCluster),
    listTopics: bound(listTopics),
    fetchTopicMetadata: bound(fetchTopicMetadata),
    createTopics: bound(createTopics),
    createPartitions: bound(createPartitions),
    deleteTopics: bound(deleteTopics),
    fetchTopicOffsets: bound(fetchTopicOffsets),
    fetchTopicOffsetsByTimestamp: bound(fetchTopicOffsetsByTimestamp),
    deleteTopicRecords: bound(deleteTopicRecords),
    fetchOffsets: bound(fetchOffsets),
    setOffsets: bound(setOffsets),
    resetOffsets: bound(resetOffsets),
    listGroups: bound(listGroups),
    describeGroups: bound(describeGroups),
    deleteGroups: bound(deleteGroups),
    describeConfigs: bound(describeConfigs),
    alterConfigs: bound(alterConfigs),
    createAcls: bound(createAcls),
    describeAcls: bound(describeAcls),
    deleteAcls: bound(deleteAcls),
    alterPartitionReassignments: bound(alterPartitionReassignments),
    listPartitionReassignments: bound(listPartitionReassignments),
  }
}
