import { types } from 'node:util'
import { invalid } from '../base/arguments.ts'
import type { LazyClient } from '../base/lazy-client.ts'
import type { ShareConsumerSubscription } from '../types/share-consumer.ts'

/** Returns the topic names of a subscription. Share groups have no patterns, so a pattern is matched once. */
export async function topicsOf(subscription: ShareConsumerSubscription, client: LazyClient): Promise<string[]> {
  if ((subscription as { readonly fromBeginning?: unknown }).fromBeginning)
    throw invalid(
      'A share consumer has no fromBeginning option. The group setting share.auto.offset.reset (default: earliest) selects where a new group starts',
    )
  const wanted: unknown = subscription.topics ?? [subscription.topic]
  if (!Array.isArray(wanted) || wanted.length === 0 || !wanted.every(isTopic))
    throw invalid('Invalid topics: expected a non-empty array of topic names or regular expressions')
  const names = wanted.filter((one) => typeof one === 'string')
  const patterns = wanted.filter((one) => typeof one !== 'string')
  if (patterns.length === 0) return names
  const { topics } = await client.call((core) => core.refresh('all'), subscription.signal)
  const existing = topics.filter(({ isInternal }) => !isInternal).map(({ name }) => name!)
  return [...names, ...existing.filter((name) => patterns.some((pattern) => name.search(pattern) >= 0))]
}

function isTopic(value: unknown): value is string | RegExp {
  return typeof value === 'string' ? value !== '' : types.isRegExp(value)
}
