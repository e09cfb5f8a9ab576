/** Connects cluster links to the parts of a broker. Their code is loaded with the first link or command. */
import { dirname } from 'node:path'
import { KafkaClient } from '@kavka/client'
import { assertPresent, roomForCopies, Signal } from '@kavka/kernel'
import type { NodeLayout } from '@kavka/kernel'
import type { LinkPorts, Links } from '@kavka/link'
import { NODE_ITSELF } from '@kavka/network'
import { ClientRole, LINK_CLIENT_ID } from '@kavka/protocol'
import type { SchemaRegistry } from '@kavka/schema-registry'
import type { Tiering } from '@kavka/tiering'
import { createBrokerConnector } from '../../http/broker-connector.ts'
import type { BrokerConnectorDeps } from '../../http/broker-connector.ts'
import type { Feature, FeatureHost } from '../feature.ts'
import { linkHandlers } from './link-handlers.ts'
import { registerLinkMetrics } from './link-metrics.ts'
import { progressIn } from './progress-messages.ts'
import { linkStopsOf } from './link-stops.ts'

export interface LinkDependencies extends Pick<BrokerConnectorDeps, 'net' | 'trust'> {
  readonly schemaRegistry: { readonly current: SchemaRegistry | null }
}

export function linkFeature(host: FeatureHost, tiering: Tiering, layout: NodeLayout, deps: LinkDependencies): Feature {
  const { logs, channels, scheduler, publishedImage } = host
  const changes = new Signal()
  const stopped = new Signal()
  let connector: (FeatureHost & BrokerConnectorDeps) | null = null
  let loading: Promise<Links> | null = null
  let loaded: Links | null = null
  const ports = (): LinkPorts => ({
    ...host,
    logger: host.loggers.get('kavka.Link'),
    changes,
    stopped,
    dial: (address) => deps.net.connect(address),
    local: ownClient(layout, assertPresent(connector, 'the listeners exist before any link')),
    async askProgress(brokerId, linkId) {
      const response = await channels.channel('links').request(brokerId, 'LinkProgress', { linkId })
      return response && progressIn(response)
    },
    schemaProblems: async () => (await deps.schemaRegistry.current?.problems()) ?? [],
    tierOf: (view) => tiering.storeOf(view)?.tier ?? null,
    isDiskFull: ({ log }) => {
      const space = logs.spaceOf(dirname(log.directory))
      return space !== null && roomForCopies(space) <= 0
    },
  })
  const load = () => (loading ??= import('@kavka/link').then((module) => (loaded = new module.Links(ports()))))
  return {
    handlers: linkHandlers(load),
    useListeners: ({ connectLocally }) => (connector = { ...deps, ...host, connectLocally }),
    publish({ links }) {
      if (links.byId.size > 0 || links.topics.size > 0) void load()
      changes.notify()
    },
    evidence(image, { isVisible, mayDescribeCluster }) {
      if (!mayDescribeCluster || image.links.byId.size === 0) return {}
      return {
        linkStops: linkStopsOf(image).filter(({ topic }) => isVisible(topic)),
        linkLateWrites: (loaded?.lateWrites() ?? []).filter(({ topic }) => isVisible(topic)),
      }
    },
    registerMetrics: (metrics) =>
      registerLinkMetrics(metrics, { clock: scheduler, image: publishedImage, progress: (id) => loaded?.progress(id) }),
    unusedVerdicts: () => (publishedImage().links.byId.size > 0 ? [] : ['link-stopped', 'link-late-writes']),
    stop() {
      stopped.notify()
      changes.notify()
    },
  }
}

function ownClient(layout: NodeLayout, deps: FeatureHost & BrokerConnectorDeps): KafkaClient {
  const { interBrokerListener } = layout
  const listener = layout.listeners.find(({ name }) => name === interBrokerListener)!
  const connector = createBrokerConnector({ nodeId: deps.nodeId, listener, interBrokerListener }, deps)
  return new KafkaClient(
    { 'bootstrap.servers': connector.bootstrap, 'client.id': LINK_CLIENT_ID, 'default.api.timeout.ms': 10_000 },
    {
      scheduler: deps.scheduler,
      random: deps.random,
      prefersBootstrap: true,
      connect: (address, options) =>
        connector.connect({ principal: NODE_ITSELF, host: 'localhost' }, address, {
          ...options,
          clientRole: ClientRole.LOCAL_LINK,
        }),
    },
  )
}
