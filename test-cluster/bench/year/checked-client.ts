/** A connection that retries the errors of a cluster in transition and throws on all others. */
import type { BrokerConnection } from '@kavka/client'
import { sleep } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { errorCodesIn, errorName } from '@kavka/protocol'

const ATTEMPTS_MAX = 50
const BACKOFF_MS = 50
const RETRIED = /COORDINATOR|CONCURRENT_TRANSACTIONS|NOT_LEADER|UNKNOWN_TOPIC|NOT_ENOUGH|PREFERRED_LEADER/

export type Ask = BrokerConnection['requestInVersion']

export function checked(connection: BrokerConnection, scheduler: Scheduler): Ask {
  return async (name, version, body) => {
    for (let attempt = 1; ; attempt++) {
      const response = await connection.requestInVersion(name, version, body)
      const errors = [...errorCodesIn(response as object)].filter((code) => code !== 0).map(errorName)
      if (errors.length === 0) return response
      if (attempt === ATTEMPTS_MAX || !errors.every((error) => RETRIED.test(error)))
        throw new Error(`${name} failed with ${errors.join(', ')}`)
      await sleep(scheduler, BACKOFF_MS)
    }
  }
}
