/** Validates the dynamic configs of each resource type against the kernel's declarations. */
import {
  brokerConfigKeys,
  commaList,
  rowsOf,
  topicConfigKey,
  validateGroupConfig,
  validateTopicConfig,
} from '@kavka/kernel'
import type { AnyConfigKey, GroupConfigDefaults } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'

const brokerRows: ReadonlyMap<string, AnyConfigKey> = new Map(
  rowsOf(brokerConfigKeys).map(([, row]) => [row.name, row]),
)
const clientMetricsLists: ReadonlySet<string> = new Set(['metrics', 'match'])

/** APPEND and SUBTRACT apply only to list configs. */
export function isListConfig(type: ConfigResourceType, name: string): boolean {
  return type === ConfigResourceType.CLIENT_METRICS ? clientMetricsLists.has(name) : rowOf(type, name)?.type === 'LIST'
}

/** The default value that APPEND and SUBTRACT start from when there is no override. */
export function defaultListText(type: ConfigResourceType, name: string): string {
  const row = rowOf(type, name)
  return row?.default === undefined ? '' : (row.format(row.default) ?? '')
}

function rowOf(type: ConfigResourceType, name: string): AnyConfigKey | null {
  if (type === ConfigResourceType.TOPIC) return topicConfigKey(name)
  return type === ConfigResourceType.BROKER ? (brokerRows.get(name) ?? null) : null
}

/** The maximum length of a protocol string. DescribeConfigs could not return a longer value. */
const VALUE_BYTES_MAX = 32_767

export function problemOfLength(value: string): string | null {
  if (Buffer.byteLength(value) <= VALUE_BYTES_MAX) return null
  return `The configuration value cannot be added because it exceeds the maximum value size of ${VALUE_BYTES_MAX} bytes.`
}

/** Returns the validation error message, or null if the value is valid. */
export function problemOfConfig(
  type: ConfigResourceType,
  resource: string,
  name: string,
  value: string,
  limits: GroupConfigDefaults,
): string | null {
  switch (type) {
    case ConfigResourceType.TOPIC:
      return validateTopicConfig(name, value)
    case ConfigResourceType.BROKER:
      return problemOfBrokerConfig(resource, name, value)
    case ConfigResourceType.GROUP:
      return validateGroupConfig(name, value, limits)
    case ConfigResourceType.CLIENT_METRICS:
      return problemOfClientMetrics(name, value)
    case ConfigResourceType.BROKER_LOGGER:
      return 'Log levels are not stored in the cluster metadata; send the request to the broker.'
  }
}

/** Unknown keys are accepted, as in Kafka, because plugins define their own. */
function problemOfBrokerConfig(resource: string, name: string, value: string): string | null {
  const row = brokerRows.get(name)
  if (row === undefined) return null
  if (row.scope === 'read-only') return `Cannot update these configs dynamically: [${name}]`
  if (row.scope === 'per-broker' && resource === '') {
    return `Cannot update these configs at default cluster level, they must be set per broker: ${name}`
  }
  const parsed = row.parse(value)
  const problem = parsed.ok ? row.refusal(value) : parsed.error
  return problem === null ? null : `Invalid value ${value} for configuration ${name}: ${problem}`
}

const INTERVAL_MS_MIN = 100
const INTERVAL_MS_MAX = 3_600_000

export function isInt(text: string): boolean {
  return /^[+-]?\d+$/.test(text.trim()) && Math.abs(Number(text)) < 2 ** 31
}

/** Validates a client metrics subscription (KIP-714): the metrics, the push interval and the client match. */
function problemOfClientMetrics(name: string, value: string): string | null {
  switch (name) {
    case 'metrics':
      return null
    case 'interval.ms': {
      if (!isInt(value)) return `Invalid value ${value} for configuration interval.ms: Not a number of type INT`
      const interval = Number(value)
      const inRange = interval >= INTERVAL_MS_MIN && interval <= INTERVAL_MS_MAX
      return inRange
        ? null
        : `Invalid value ${value} for interval.ms, interval must be between ${INTERVAL_MS_MIN} and ${INTERVAL_MS_MAX}`
    }
    case 'match':
      return problemOfMatch(value)
    default:
      return `Unknown client metrics configuration: ${name}`
  }
}

const matchKeys: ReadonlySet<string> = new Set([
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
])

function problemOfMatch(value: string): string | null {
  for (const pattern of commaList(value)) {
    const separator = pattern.indexOf('=')
    const key = pattern.slice(0, separator).trim()
    if (separator < 0 || !matchKeys.has(key)) return `Illegal client matching pattern: ${pattern}`
    if (!isRegularExpression(pattern.slice(separator + 1).trim())) return `Illegal client matching pattern: ${pattern}`
  }
  return null
}

function isRegularExpression(text: string): boolean {
  try {
    return new RegExp(text).source !== ''
  } catch {
    return false
  }
}
