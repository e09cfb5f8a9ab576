/** The admin client of kafkajs. */
import type { KafkaClient } from '@kavka/client'
import type { ClientContext } from '../base/context.ts'
import { Emitter } from '../base/emitter.ts'
import { LazyClient } from '../base/lazy-client.ts'
import type { Admin, AdminConfig, AdminEvents } from '../types/admin.ts'
import { createAcls, deleteAcls, describeAcls } from './acls.ts'
import { alterConfigs, describeConfigs, incrementalAlterConfigs } from './configs.ts'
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
  context.options.check('admin', config)
  const logger = context.logger.namespace('Admin')
  const emitter = new Emitter('admin', EVENTS, logger)
  const client = new LazyClient(context, emitter, { retry: config.retry })
  const disconnect = async (): Promise<void> => {
    await client.close()
    emitter.emit(EVENTS.DISCONNECT)
  }
  return {
    ...operationsOf(client, context),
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

function operationsOf(client: LazyClient, { options }: ClientContext) {
  const bound =
    <Args extends unknown[], Result>(name: string, operation: (core: KafkaClient, ...args: Args) => Promise<Result>) =>
    (...args: Args): Promise<Result> => {
      options.warn(name, args[0])
      return client.call((core) => operation(core, ...args), (args[0] as { signal?: AbortSignal } | undefined)?.signal)
    }
  return {
    describeCluster: bound('describeCluster', describeCluster),
    listTopics: bound('listTopics', listTopics),
    fetchTopicMetadata: bound('fetchTopicMetadata', fetchTopicMetadata),
    createTopics: bound('createTopics', createTopics),
    createPartitions: bound('createPartitions', createPartitions),
    deleteTopics: bound('deleteTopics', deleteTopics),
    fetchTopicOffsets: bound('fetchTopicOffsets', fetchTopicOffsets),
    fetchTopicOffsetsByTimestamp: bound('fetchTopicOffsetsByTimestamp', fetchTopicOffsetsByTimestamp),
    deleteTopicRecords: bound('deleteTopicRecords', deleteTopicRecords),
    fetchOffsets: bound('fetchOffsets', fetchOffsets),
    setOffsets: bound('setOffsets', setOffsets),
    resetOffsets: bound('resetOffsets', resetOffsets),
    listGroups: bound('listGroups', listGroups),
    describeGroups: bound('describeGroups', describeGroups),
    deleteGroups: bound('deleteGroups', deleteGroups),
    describeConfigs: bound('describeConfigs', describeConfigs),
    alterConfigs: bound('alterConfigs', alterConfigs),
    incrementalAlterConfigs: bound('incrementalAlterConfigs', incrementalAlterConfigs),
    createAcls: bound('createAcls', createAcls),
    describeAcls: bound('describeAcls', describeAcls),
    deleteAcls: bound('deleteAcls', deleteAcls),
    alterPartitionReassignments: bound('alterPartitionReassignments', alterPartitionReassignments),
    listPartitionReassignments: bound('listPartitionReassignments', listPartitionReassignments),
  }
}
