import type { BrokerConfig } from '@kavka/kernel'
import type { BrokerRegistration, Endpoint } from '../image.ts'

export type ListenerSettings = Pick<
  BrokerConfig,
  'processRoles' | 'interBrokerListenerName' | 'securityInterBrokerProtocol'
>

/**
 * The endpoints at which a controller probes a broker. If the inter-broker listener is unknown, all listeners are
 * probed. Any single listener may have an external address, such as a container's `localhost:9092`. A failed probe of
 * such an address does not show that the broker is down.
 */
export function probedEndpoints({ endpoints }: BrokerRegistration, settings: ListenerSettings): readonly Endpoint[] {
  const name = interBrokerListenerOf(settings)
  const between = endpoints.find(({ listener }) => listener === name)
  return between === undefined ? endpoints : [between]
}

/**
 * Returns null if the inter-broker listener is unknown. As in Kafka, dedicated controllers rarely configure this
 * listener, and the default (PLAINTEXT) may be an external listener.
 */
function interBrokerListenerOf({
  processRoles,
  interBrokerListenerName,
  securityInterBrokerProtocol,
}: ListenerSettings): string | null {
  const known = processRoles.includes('broker') ? securityInterBrokerProtocol : null
  return (interBrokerListenerName ?? known)?.toUpperCase() ?? null
}
