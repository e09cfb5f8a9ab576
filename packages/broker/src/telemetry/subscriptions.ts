/** The client metrics subscriptions (KIP-714) in the metadata, and what they ask of one client. */
import { minOf } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import { ConfigResourceType } from '@kavka/protocol'
import { RE2JS } from 're2js'

const PREFIX = `${ConfigResourceType.CLIENT_METRICS}:`
const DEFAULT_INTERVAL_MS = 300_000
export const ALL_METRICS = '*'

export interface Subscription {
  /** Prefixes of metric names. */
  readonly metrics: readonly string[]
  readonly intervalMs: number
  /** A null pattern is invalid and matches no client. */
  readonly match: readonly (readonly [selector: string, pattern: RE2JS | null])[]
}

export type WantedMetrics = Pick<Subscription, 'metrics' | 'intervalMs'>

export function isSubscriptionKey(resourceKey: string): boolean {
  return resourceKey.startsWith(PREFIX)
}

export function subscriptionsIn(
  { configs }: MetadataImage,
  onInvalid: (name: string, pattern: string) => void,
): Subscription[] {
  return [...configs]
    .filter(([key]) => isSubscriptionKey(key))
    .map(([key, settings]) => ({
      metrics: itemsOf(settings.get('metrics')),
      intervalMs: Number(settings.get('interval.ms') ?? DEFAULT_INTERVAL_MS),
      match: itemsOf(settings.get('match')).map((item) => {
        const separator = item.indexOf('=')
        const pattern = compiled(item.slice(separator + 1).trim())
        if (pattern === null) onInvalid(key.slice(PREFIX.length), item)
        return [item.slice(0, separator).trim(), pattern] as const
      }),
    }))
}

/** Returns the union of the metrics and the shortest interval of the subscriptions that match the client. */
export function wantedOf(
  subscriptions: readonly Subscription[],
  client: Readonly<Record<string, string>>,
): WantedMetrics {
  const matching = subscriptions.filter(({ match }) =>
    match.every(([selector, pattern]) => pattern?.matches(client[selector] ?? '') === true),
  )
  const metrics = [...new Set(matching.flatMap((one) => one.metrics))].toSorted()
  const intervalMs = matching.length === 0 ? DEFAULT_INTERVAL_MS : minOf(matching.map((one) => one.intervalMs))
  return { metrics: metrics.includes(ALL_METRICS) ? [ALL_METRICS] : metrics, intervalMs }
}

function itemsOf(list = ''): string[] {
  return list
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '')
}

/** Clients choose the text that is matched, so the match must take linear time. */
function compiled(pattern: string): RE2JS | null {
  try {
    return RE2JS.compile(pattern)
  } catch {
    return null
  }
}
