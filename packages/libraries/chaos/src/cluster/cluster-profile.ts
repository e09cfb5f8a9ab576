/** Reads the timeouts and features of a cluster, so that a run neither misjudges it nor uses what it lacks. */
import { BrokerError, describeConfigs } from '@kavka/client'
import type { BrokerView, KafkaClient } from '@kavka/client'
import { ApiKey, ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { ApiName } from '@kavka/protocol'

export interface ClusterProfile {
  readonly brokers: readonly BrokerView[]
  readonly isKavka: boolean
  readonly hasQuorum: boolean
  /** The group types that the workload can use besides classic groups. */
  readonly groups: { readonly consumer: boolean; readonly share: boolean; readonly streams: boolean }
  readonly brokerSessionMs: number
  readonly replicaLagMs: number
  /** A short session timeout that the cluster allows for classic groups. */
  readonly classicSessionMs: number
  /** The longest time for which a crashed member keeps its partitions or records. */
  readonly memberExpiryMs: number
  readonly heartbeatMs: number
}

export const SHORT_SESSION_MS = 6000
/** With a lower limit, K-SHARE cannot distinguish an archived record from a skipped one. */
const DELIVERY_LIMIT_MIN = 5
const GROUP_TYPES = ['consumer', 'share', 'streams'] as const

export async function readProfile(admin: KafkaClient, prefix: string): Promise<ClusterProfile> {
  const { brokers } = await admin.refresh()
  if (brokers.length === 0) throw new Error('The cluster reports no brokers')
  const connection = await admin.connectTo(brokers[0]!.nodeId)
  const offers = (name: ApiName, version: number): boolean =>
    (connection.versions.offered(ApiKey[name])?.max ?? -1) >= version
  if (!offers('Metadata', 12)) throw new Error('The chaos test requires Kavka, or Apache Kafka 3.1 or later')
  const isEnabled = async (name: 'ConsumerGroupDescribe' | 'ShareGroupDescribe' | 'StreamsGroupDescribe') =>
    (await connection.request(name, { groupIds: [prefix] })).groups.some(
      ({ errorCode }) => errorCode !== ErrorCode.UNSUPPORTED_VERSION,
    )
  const setting = await settingsOf(admin, brokers[0]!.nodeId)
  const classicSessionMs = Math.max(SHORT_SESSION_MS, setting('group.min.session.timeout.ms', 0))
  return {
    brokers,
    isKavka: connection.versions.hasExtensions,
    hasQuorum: offers('DescribeQuorum', 1),
    groups: {
      consumer: offers('ConsumerGroupHeartbeat', 1) && (await isEnabled('ConsumerGroupDescribe')),
      share:
        offers('ShareGroupHeartbeat', 1) &&
        setting('group.share.delivery.count.limit', 5) >= DELIVERY_LIMIT_MIN &&
        (await isEnabled('ShareGroupDescribe')),
      streams: offers('StreamsGroupHeartbeat', 0) && (await isEnabled('StreamsGroupDescribe')),
    },
    brokerSessionMs: setting('broker.session.timeout.ms', 9000),
    replicaLagMs: setting('replica.lag.time.max.ms', 30_000),
    classicSessionMs,
    memberExpiryMs: Math.max(
      classicSessionMs,
      setting('group.share.record.lock.duration.ms', 0),
      ...GROUP_TYPES.map((type) => setting(`group.${type}.session.timeout.ms`, 0)),
    ),
    heartbeatMs: Math.max(...GROUP_TYPES.map((type) => setting(`group.${type}.heartbeat.interval.ms`, 0))),
  }
}

/** With Kafka's default timeouts, one crashed member would idle its partitions for most of a run. */
export function mayCrashMembers({ memberExpiryMs }: ClusterProfile): boolean {
  return memberExpiryMs <= 2 * SHORT_SESSION_MS
}

async function settingsOf(admin: KafkaClient, brokerId: number): Promise<(key: string, fallback: number) => number> {
  try {
    const entries = await describeConfigs(admin, { type: ConfigResourceType.BROKER, name: String(brokerId) })
    return (key, fallback) => Number(entries.find(({ name }) => name === key)?.value ?? fallback)
  } catch (error) {
    if (!(error instanceof BrokerError) || error.code !== ErrorCode.CLUSTER_AUTHORIZATION_FAILED) throw error
    throw new Error(
      `Cannot read the timeouts of broker ${brokerId} (${error.errorName}). Grant Describe and DescribeConfigs on the cluster`,
      { cause: error },
    )
  }
}
