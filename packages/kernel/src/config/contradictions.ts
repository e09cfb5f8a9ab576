import type { BrokerConfig } from './broker-keys.ts'
import { contradictionsOfBucket } from './bucket-keys.ts'
import type { ConfigError } from './config-error.ts'

/** Finds settings that are individually valid but conflict with each other. Runs at startup and for dynamic changes. */
export function contradictionsOf(config: BrokerConfig): ConfigError[] {
  const errors: ConfigError[] = []
  if (config.brokerId !== null && config.brokerId >= 0 && config.brokerId !== config.nodeId) {
    errors.push({ key: 'broker.id', value: String(config.brokerId), problem: `it must equal node.id=${config.nodeId}` })
  }
  if (config.groupMinSessionTimeoutMs > config.groupMaxSessionTimeoutMs) {
    errors.push({
      key: 'group.min.session.timeout.ms',
      value: String(config.groupMinSessionTimeoutMs),
      problem: `it must not exceed group.max.session.timeout.ms=${config.groupMaxSessionTimeoutMs}`,
    })
  }
  if (config.brokerHeartbeatIntervalMs * 2 > config.brokerSessionTimeoutMs) {
    errors.push({
      key: 'broker.heartbeat.interval.ms',
      value: String(config.brokerHeartbeatIntervalMs),
      problem: `it must be at most half of broker.session.timeout.ms=${config.brokerSessionTimeoutMs}`,
    })
  }
  if (config.maxConnectionsPerIp === 0 && config.maxConnectionsPerIpOverrides.every(({ count }) => count === 0)) {
    errors.push({
      key: 'max.connections.per.ip',
      value: '0',
      problem: 'no client could connect; allow at least one host in max.connections.per.ip.overrides',
    })
  }
  return [
    ...errors,
    ...contradictionsOfHeartbeats(config),
    ...contradictionOfRetention(config),
    ...contradictionsOfCleaner(config),
    ...contradictionsOfBucket(config),
  ]
}

/** With a session timeout at or below the heartbeat interval, members would be fenced between heartbeats. */
function contradictionsOfHeartbeats(config: BrokerConfig): ConfigError[] {
  return (['Consumer', 'Share', 'Streams'] as const).flatMap((kind) => {
    const [heartbeatMs, sessionMs] = [config[`group${kind}HeartbeatIntervalMs`], config[`group${kind}SessionTimeoutMs`]]
    if (heartbeatMs < sessionMs) return []
    const prefix = `group.${kind.toLowerCase()}`
    const problem = `it must be less than ${prefix}.session.timeout.ms=${sessionMs}`
    return [{ key: `${prefix}.heartbeat.interval.ms`, value: String(heartbeatMs), problem }]
  })
}

const DEDUPE_BYTES_MIN = 1024 * 1024

function contradictionsOfCleaner(config: BrokerConfig): ConfigError[] {
  const {
    logCleanerDedupeBufferSize: bytes,
    logCleanerThreads: threads,
    logCleanerIoBufferLoadFactor: loadFactor,
  } = config
  const errors: ConfigError[] = []
  if (bytes / Math.max(1, threads) <= DEDUPE_BYTES_MIN) {
    errors.push({
      key: 'log.cleaner.dedupe.buffer.size',
      value: String(bytes),
      problem: 'it must be more than 1 MiB for each of log.cleaner.threads',
    })
  }
  if (loadFactor <= 0 || loadFactor > 1) {
    errors.push({
      key: 'log.cleaner.io.buffer.load.factor',
      value: String(loadFactor),
      problem: 'it must be more than 0 and at most 1',
    })
  }
  return errors
}

/**
 * A broker-wide retention of 0 would delete all records. A topic may set its retention to 0, which is a common way to
 * purge the topic.
 */
function contradictionOfRetention({
  logRetentionMs,
  logRetentionMinutes,
  logRetentionHours,
}: BrokerConfig): ConfigError[] {
  if (logRetentionMs !== null || (logRetentionMinutes ?? logRetentionHours) !== 0) return []
  const key = logRetentionMinutes === 0 ? 'log.retention.minutes' : 'log.retention.hours'
  return [{ key, value: '0', problem: 'all records would be deleted; use -1 for unlimited retention' }]
}
