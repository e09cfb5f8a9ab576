/** Converts kafkajs's `retry` option. */
import type { RetryPolicy } from '@kavka/client'
import { systemRandom } from '@kavka/kernel'
import type { RetryOptions } from '../types/kafka.ts'
import { numberOf } from './arguments.ts'
import { checkObject } from './options.ts'

const DEFAULTS = { retries: 5, initialRetryTime: 300, maxRetryTime: 30_000, multiplier: 2, factor: 0.2 }

export function retryPolicyOf(options: RetryOptions): RetryPolicy {
  checkObject('retry', options)
  const read = (name: keyof typeof DEFAULTS): number => numberOf(`retry.${name}`, options[name], DEFAULTS[name])
  const [firstMs, maxMs] = [read('initialRetryTime'), read('maxRetryTime')]
  const [multiplier, jitter] = [read('multiplier'), read('factor')]
  return {
    retriesMax: read('retries'),
    backoffMs: (attempts) => {
      const grownMs = firstMs === 0 ? 0 : Math.min(maxMs, firstMs * multiplier ** (attempts - 1))
      return Math.ceil(Math.min(maxMs, grownMs * (1 - jitter + 2 * jitter * systemRandom.unit())))
    },
  }
}
