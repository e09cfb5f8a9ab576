import type { BrokerConfig } from './broker-keys.ts'
import { isLoopbackHost } from './listeners.ts'
import type { NodeLayout } from './node-layout.ts'

/** Whether the node's HTTP ports use TLS. All of them bind the same address. */
export function servesHttps({
  config,
  layout,
}: {
  readonly config: BrokerConfig
  readonly layout: NodeLayout
}): boolean {
  return config.kavkaHttpTls || (config.kavkaHttpTlsAuto && !isLoopbackHost(layout.http.host))
}
