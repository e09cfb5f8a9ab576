/** Builds broker and controller registration requests. */
import type { BrokerConfig, ListenerLayout } from '@kavka/kernel'
import { BUCKET_FEATURE, registeredFeatures, SCHEMA_REGISTRY_FEATURE } from '@kavka/controller'
import type { SupportedFeature } from '@kavka/controller'
import type { BrokerRegistrationRequest, ControllerRegistrationRequest, Encodable, Uuid } from '@kavka/protocol'

const securityProtocolCodes = { PLAINTEXT: 0, SSL: 1, SASL_PLAINTEXT: 2, SASL_SSL: 3 } as const

type RegisteredListener = NonNullable<Encodable<BrokerRegistrationRequest>['listeners']>[number]
type RegisteredFeature = NonNullable<Encodable<BrokerRegistrationRequest>['features']>[number]

export interface BrokerRegistrationFacts {
  readonly config: BrokerConfig
  readonly clusterId: string
  readonly incarnationId: Uuid
  readonly listeners: readonly ListenerLayout[]
  readonly logDirs: readonly Uuid[]
  /** -1 after an unclean shutdown, because the broker may then have lost acknowledged records (KIP-966). */
  readonly previousBrokerEpoch: number
}

/** `listeners` carry the bound ports. */
export function brokerRegistration(facts: BrokerRegistrationFacts): Encodable<BrokerRegistrationRequest> {
  const { config, clusterId, incarnationId, listeners, logDirs, previousBrokerEpoch } = facts
  return {
    brokerId: config.nodeId,
    clusterId,
    incarnationId,
    listeners: registeredListeners(listeners, 'broker'),
    features: wireFeatures([
      ...(config.kavkaSchemaRegistryEnable ? [SCHEMA_REGISTRY_FEATURE] : []),
      ...(config.kavkaBucketUrl === null ? [] : [BUCKET_FEATURE]),
    ]),
    hostId: config.kavkaHostId ?? -1,
    rack: config.brokerRack,
    logDirs: logDirs.toSorted(),
    previousBrokerEpoch,
  }
}

export function controllerRegistration(
  controllerId: number,
  incarnationId: Uuid,
  listeners: readonly ListenerLayout[],
): Encodable<ControllerRegistrationRequest> {
  return {
    controllerId,
    incarnationId,
    zkMigrationReady: false,
    listeners: registeredListeners(listeners, 'controller'),
    features: wireFeatures(),
  }
}

function registeredListeners(
  listeners: readonly ListenerLayout[],
  role: 'broker' | 'controller',
): RegisteredListener[] {
  return listeners
    .filter((listener) => listener.role === role)
    .map(({ name, advertisedHost, advertisedPort, securityProtocol }) => ({
      name,
      host: advertisedHost,
      port: advertisedPort,
      securityProtocol: securityProtocolCodes[securityProtocol],
    }))
}

function wireFeatures(more: readonly SupportedFeature[] = []): RegisteredFeature[] {
  return [...registeredFeatures, ...more].map(({ name, min, max }) => ({
    name,
    minSupportedVersion: min,
    maxSupportedVersion: max,
  }))
}
