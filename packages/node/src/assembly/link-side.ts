/** Connects cluster links to the parts of a broker. Their code is loaded with the first link or command. */
import { dirname } from 'node:path'
import type { BrokerChannels, DynamicConfig } from '@kavka/broker'
import { KafkaClient } from '@kavka/client'
import type { ControllerChannel, MetadataImage } from '@kavka/controller'
import { assertPresent, roomForCopies, Signal } from '@kavka/kernel'
import type { LinkPorts, Links } from '@kavka/link'
import { NODE_ITSELF } from '@kavka/network'
import { LINK_CLIENT_ID, nodeId } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { LogManager } from '@kavka/storage'
import type { Tiering } from '@kavka/tiering'
import { createBrokerConnector } from '../http/broker-connector.ts'
import type { BrokerConnectorDeps } from '../http/broker-connector.ts'
import type { CoordinatorSideDependencies } from './coordinator-side.ts'
import type { NodeSettings } from './node-settings.ts'
import type { SchemaRegistrySlot } from './registry-slot.ts'

export interface LinkSideDependencies extends CoordinatorSideDependencies {
  readonly schemaRegistry: SchemaRegistrySlot
}

interface BrokerParts {
  readonly logs: LogManager
  readonly dynamicConfig: DynamicConfig
  readonly channel: ControllerChannel
  readonly channels: BrokerChannels
  readonly replicas: ReplicaManager
  readonly tiering: Tiering
}

type Listeners = Pick<BrokerConnectorDeps, 'connectLocally'>

export class LinkSide {
  loaded: Links | null = null
  readonly #ports: () => LinkPorts
  readonly #changes = new Signal()
  readonly #stopped = new Signal()
  #listeners: Listeners | null = null
  #loading: Promise<Links> | null = null

  constructor(settings: NodeSettings, parts: BrokerParts, deps: LinkSideDependencies) {
    const { logs, dynamicConfig, channels, replicas, tiering } = parts
    const { scheduler, calendar, random, net, loggers } = deps
    const image = (): MetadataImage => dynamicConfig.image
    this.#ports = () => ({
      nodeId: nodeId(settings.config.nodeId),
      clusterId: settings.clusterId,
      scheduler,
      calendar,
      random,
      replicas,
      image,
      logger: loggers.get('kavka.Link'),
      controller: parts.channel,
      changes: this.#changes,
      stopped: this.#stopped,
      config: () => dynamicConfig.current,
      topicConfig: (topic) => dynamicConfig.topicConfig(topic),
      dial: (address) => net.connect(address),
      local: ownClient(settings, {
        ...deps,
        image,
        ...assertPresent(this.#listeners, 'the listeners exist before any link'),
      }),
      askProgress: (brokerId, request) => channels.channel('links').request(brokerId, 'LinkProgress', request),
      schemaProblems: async () => (await deps.schemaRegistry.current?.problems()) ?? [],
      tierOf: (view) => tiering.tierOf(view),
      isDiskFull: ({ log }) => {
        const space = logs.spaceOf(dirname(log.directory))
        return space !== null && roomForCopies(space) <= 0
      },
    })
  }

  useListeners({ connectLocally }: Listeners): void {
    this.#listeners = { connectLocally }
  }

  load(): Promise<Links> {
    return (this.#loading ??= import('@kavka/link').then((module) => (this.loaded = new module.Links(this.#ports()))))
  }

  /** Call it after the replicas have received the image. */
  publish({ links }: MetadataImage): void {
    if (links.byId.size > 0 || links.topics.size > 0) void this.load()
    this.#changes.notify()
  }

  stop(): void {
    this.#stopped.notify()
    this.#changes.notify()
  }
}

function ownClient(
  { config, layout }: NodeSettings,
  deps: CoordinatorSideDependencies & BrokerConnectorDeps,
): KafkaClient {
  const { interBrokerListener } = layout
  const listener = layout.listeners.find(({ name }) => name === interBrokerListener)!
  const connector = createBrokerConnector({ nodeId: nodeId(config.nodeId), listener, interBrokerListener }, deps)
  return new KafkaClient(
    { 'bootstrap.servers': connector.bootstrap, 'client.id': LINK_CLIENT_ID, 'default.api.timeout.ms': 10_000 },
    {
      scheduler: deps.scheduler,
      random: deps.random,
      prefersBootstrap: true,
      connect: (address, options) => connector.connect({ principal: NODE_ITSELF, host: 'localhost' }, address, options),
    },
  )
}
