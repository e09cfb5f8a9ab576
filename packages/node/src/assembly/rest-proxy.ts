/** Connects the REST Proxy to this node. Its code is loaded only if it is enabled. */
import { contextOfNode } from '@kavka/broker'
import { authorizerOf, permissionsOf, placeableHostCount, resourceKey } from '@kavka/controller'
import { schemaRulesOf } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import { principalText } from '@kavka/network'
import { ApiKey, ConfigResourceType, ErrorCode, errorName } from '@kavka/protocol'
import type { CreateTopicsResponse } from '@kavka/protocol'
import type { ProxyNode } from '@kavka/rest-proxy'
import type { NodeSettings } from './node-settings.ts'
import type { ServiceDeclaration, ServiceDependencies } from './service-declaration.ts'

const CREATE_TOPICS_VERSION = 7
const CREATE_TIMEOUT_MS = 15_000

export function restProxyService(config: BrokerConfig): ServiceDeclaration | null {
  if (!config.kavkaRestProxyEnable) return null
  const corsOrigins = config.kavkaRestProxyCorsAllowedOrigins
  const invalid = corsOrigins.find((origin) => origin !== '*' && !/^https?:\/\/[^/*\s]+\/?$/i.test(origin))
  return {
    title: 'REST Proxy',
    settingsPrefix: 'kavka.rest.proxy',
    port: config.kavkaRestProxyPort,
    allowAnonymous: config.kavkaRestProxyAllowAnonymous,
    readOnly: config.kavkaRestProxyReadOnly || config.kavkaConsoleReadOnly,
    requestBytesMax: config.kavkaRestProxyMaxRequestBytes,
    streamsMax: config.kavkaRestProxyMaxStreams,
    corsOrigins,
    settingsError:
      invalid === undefined
        ? null
        : `kavka.rest.proxy.cors.allowed.origins: ${invalid} is not an origin such as https://example.com`,
    create: async (settings, deps) => {
      const { createRestProxy } = await import('@kavka/rest-proxy')
      const options = {
        nodeId: config.nodeId,
        clusterId: settings.clusterId,
        isAnonymous: deps.isAnonymous,
        requestBytesMax: config.kavkaRestProxyMaxRequestBytes,
        bufferBytesMax: config.kavkaRestProxyBufferBytes,
        consumersMax: config.kavkaRestProxyMaxConsumers,
        instanceTimeoutMs: config.kavkaRestProxyConsumerInstanceTimeoutMs,
        registersSchemas: !config.kavkaSchemaRegistryReadOnly,
      }
      return createRestProxy(options, proxyNodeOf(settings, deps))
    },
  }
}

function proxyNodeOf(settings: NodeSettings, deps: ServiceDependencies): ProxyNode {
  const { scheduler, metrics, peers, nodeClientDeps } = deps
  return {
    scheduler,
    metrics,
    peers,
    nodeClientDeps,
    logger: deps.loggers.get('kavka.RestProxy'),
    connector: deps.brokerConnector,
    readBudget: deps.readBudget,
    registry: deps.schemaRegistry.current,
    liveBrokers: () => liveBrokersOf(deps),
    schemaRulesOf: (topic) =>
      schemaRulesOf(deps.image().configs.get(resourceKey(ConfigResourceType.TOPIC, topic)) ?? new Map()),
    createTopic: (name, configs) => createTopic(name, configs, settings, deps),
    may: permissionCheck(settings, deps),
  }
}

function liveBrokersOf({ image }: ServiceDependencies): readonly number[] {
  return [...image().brokers.values()].filter(({ fenced }) => !fenced).map(({ id }) => id)
}

function permissionCheck({ config }: NodeSettings, { metadata, audit }: ServiceDependencies): ProxyNode['may'] {
  const authorizer = authorizerOf(config)
  return ({ principal, host }, operation, type, name) => {
    if (authorizer === null) return true
    const text = principalText(principal)
    const permissions = permissionsOf(authorizer, metadata.loader.publishedImage.acls, { principal: text, host })
    if (permissions.may(operation, { type, name })) return true
    const apiKey = operation === 'Write' ? ApiKey.Produce : ApiKey.Fetch
    const request = { apiKey, clientId: 'kavka-rest-proxy', clientHost: host, principal: text }
    audit.denied(request, operation, { type, name })
    audit.answered(request, () => request, [ErrorCode.TOPIC_AUTHORIZATION_FAILED])
    return false
  }
}

/** The topic is replicated like `__consumer_offsets`, and gains replicas as the cluster grows. */
async function createTopic(
  name: string,
  configs: Readonly<Record<string, string>>,
  { config, layout }: NodeSettings,
  { broker, image, dynamicConfig }: ServiceDependencies,
): Promise<string | null> {
  const wanted = dynamicConfig.current.kavkaDefaultReplicationFactor ?? config.offsetsTopicReplicationFactor
  const topic = {
    name,
    numPartitions: 1,
    replicationFactor: Math.min(wanted, placeableHostCount(image())),
    assignments: [],
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  }
  const body = { topics: [topic], timeoutMs: CREATE_TIMEOUT_MS, validateOnly: false }
  const answer = await broker.gateway.request(
    { apiKey: ApiKey.CreateTopics, apiVersion: CREATE_TOPICS_VERSION, body, timeoutMs: CREATE_TIMEOUT_MS },
    contextOfNode(layout.interBrokerListener),
  )
  if (answer.kind === 'failed') return errorName(answer.errorCode)
  const { errorCode, errorMessage } = (answer.body as CreateTopicsResponse).topics[0]!
  const exists = errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS
  return exists ? null : (errorMessage ?? errorName(errorCode))
}
