import { ClientError, isRetriable } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { systemScheduler, visibleText } from '@kavka/kernel'
import type { ClientOptions } from '../../session/client-options.ts'
import { clientPropertiesOf } from '../../session/client-properties.ts'
import { asUsageError, errorMessageOf } from '../../session/failures.ts'
import { startingBrokerProblem } from '../../session/reach.ts'
import { clientOf } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'

type Check = (client: KafkaClient) => Promise<readonly string[]>

const CHECK_INTERVAL_MS = 500
const RESPONSE_MS_MAX = 5_000

/**
 * Repeats `check` until it finds no problem. Waits while the cluster is unreachable, but fails on a non-retriable
 * error.
 */
export async function untilHealthy(options: ClientOptions, timeoutMs: number, check: Check): Promise<void> {
  const client = clientOf(clientPropertiesOf(options), { warn: () => {} })
  let state = 'no response'
  let isExpired = false
  const expire = (): void => {
    isExpired = true
    client.close()
  }
  // Timers overflow beyond 24 days.
  const timer = timeoutMs < 2 ** 31 ? systemScheduler.after(timeoutMs, expire) : null
  try {
    for (;;) {
      const problems = await client
        .refresh([], { timeoutMs: RESPONSE_MS_MAX, shouldGiveUp: () => true })
        .then(() => check(client))
        .catch(async (error: unknown) => {
          if (error instanceof ClientError && isRetriable(error))
            return [(await startingBrokerProblem(client, error)) ?? errorMessageOf(error)]
          throw error
        })
      if (problems.length === 0) return
      if (problems.join('; ') !== state) {
        state = problems.join('; ')
        process.stderr.write(visibleText(`kavka: waiting for the cluster: ${state}\n`))
      }
      await client.pause(CHECK_INTERVAL_MS)
    }
  } catch (error) {
    if (isExpired) throw new UsageError(`kavka: the cluster is not healthy after ${timeoutMs / 1_000} s: ${state}`)
    throw asUsageError(error)
  } finally {
    timer?.cancel()
    client.close()
  }
}
