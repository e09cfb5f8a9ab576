import { PROCESS_ID_STEP } from '@kavka/kernel'

/**
 * Groups the brokers that `kavka.processes` runs on one host, in ascending order. Kafka's APIs do not report hosts, so
 * the brokers are recognized by their host name and derived IDs.
 */
export function groupedByHost(brokers: readonly { readonly id: number; readonly host: string }[]): number[][] {
  const sorted = brokers.toSorted((a, b) => a.id - b.id)
  const hosts = Map.groupBy(sorted, ({ id, host }) => `${id % PROCESS_ID_STEP} ${host}`)
  return Array.from(hosts.values(), (ofHost) => ofHost.map(({ id }) => id))
}
