import { PROCESS_ID_STEP } from '@kavka/kernel'

/**
 * Groups the brokers that `kavka.processes` runs on one host, in ascending order. Kafka's APIs do not report hosts, so
 * the brokers are recognized by their host name and derived IDs.
 */
export function groupedByHost(brokers: readonly { readonly id: number; readonly host: string }[]): number[][] {
  const hosts = new Map<string, number[]>()
  for (const { id, host } of brokers.toSorted((a, b) => a.id - b.id)) {
    const key = `${id % PROCESS_ID_STEP} ${host}`
    hosts.getOrInsert(key, []).push(id)
  }
  return [...hosts.values()]
}
