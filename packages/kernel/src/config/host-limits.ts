import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import { commaList } from './comma-list.ts'
import { key } from './config-key.ts'
import type { ConfigKey, ConfigKeySpec } from './config-key.ts'

/** One entry of `max.connections.per.ip.overrides`. */
export interface HostLimit {
  /** A host name or an IP address. */
  readonly host: string
  readonly count: number
}

/** Declares a `HOST:COUNT,…` list. An IPv6 address can be enclosed in brackets. */
export function hostLimits(name: string, spec: ConfigKeySpec<readonly HostLimit[]>): ConfigKey<readonly HostLimit[]> {
  const format = (limits: readonly HostLimit[]): string => limits.map(({ host, count }) => `${host}:${count}`).join(',')
  return key(name, 'STRING', spec, '', format, parseHostLimits)
}

function parseHostLimits(text: string): Result<readonly HostLimit[], string> {
  const limits: HostLimit[] = []
  for (const entry of commaList(text)) {
    const match = /^\[?([\w%.:-]+?)\]?:(\d+)$/.exec(entry)
    if (match === null) return failure(`'${entry}' must look like HOST:COUNT`)
    limits.push({ host: match[1]!, count: Number(match[2]) })
  }
  return success(limits)
}
