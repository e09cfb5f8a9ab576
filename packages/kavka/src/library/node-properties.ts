import type { NodeOptions } from '../index.ts'
import { bucketOfSingleNode } from '../node/local-bucket.ts'
import { ANONYMOUS_CONSOLE } from '../node/local-console.ts'

/** Not derived from an address, so that the data can be reopened with different ports. */
const CLUSTER_ID = 'kavka-node-in-process1'

/** The properties of an in-process node: no initial rebalance delay, and free ports by default. */
export function propertiesOf(
  { port = 0, properties = {}, console: hasConsole = false }: NodeOptions,
  dataDirectory: string,
): ReadonlyMap<string, string> {
  return new Map([
    ['process.roles', 'broker,controller'],
    ['node.id', '1'],
    ['kavka.cluster.id', CLUSTER_ID],
    ['controller.quorum.voters', '1@127.0.0.1:0'],
    ['listeners', `PLAINTEXT://127.0.0.1:${port}`],
    ['kavka.http.host', '127.0.0.1'],
    ['kavka.http.port', '0'],
    ['log.dirs', dataDirectory],
    bucketOfSingleNode(dataDirectory),
    ['offsets.topic.num.partitions', '4'],
    ['group.initial.rebalance.delay.ms', '0'],
    ...(hasConsole ? ANONYMOUS_CONSOLE : []),
    ...Object.entries(properties).map(([key, value]) => [key, String(value)] as const),
  ])
}
