import type { NodeProcess } from './node-process.ts'

/** Returns the log lines in which these nodes report that they fenced a broker because its host was silent. */
export function earlyFencings(nodes: readonly NodeProcess[]): string[] {
  return nodes
    .flatMap((node) => node.log().split('\n'))
    .filter((line) => line.includes('broker-fenced') && line.includes('host-silent') && line.includes('Broker '))
}
