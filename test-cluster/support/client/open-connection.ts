import { BrokerConnection, UNSECURED } from '@kavka/client'
import type { ConnectionSecurity } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'

/** Opens a connection without retries and with a very long request timeout, for tests that must see every response. */
export function openConnection(
  host: string,
  port: number,
  setupTimeoutMs = 5_000,
  security: ConnectionSecurity = UNSECURED,
): Promise<BrokerConnection> {
  return BrokerConnection.open(
    { host, port },
    { clientId: 'kavka-test', requestTimeoutMs: 600_000, setupTimeoutMs, security },
    systemScheduler,
  )
}
