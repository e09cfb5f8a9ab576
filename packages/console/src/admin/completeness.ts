import { unavailableCoordinators } from '@kavka/operations'
import type { ConsoleNode } from '../console-node.ts'
import type { Completeness } from '../contracts/completeness.ts'
import type { BrokerResult } from './every-broker.ts'

/** Whether the results cover every coordinator. `topic` is the coordinators' state topic. */
export function completenessOf(
  node: ConsoleNode,
  topic: string,
  results: readonly BrokerResult<unknown>[],
): Completeness {
  const responded = results.filter(({ value }) => value !== null).map(({ broker }) => broker)
  const unavailableBrokers = unavailableCoordinators(node.image().topics.byName.get(topic)?.partitions ?? [], responded)
  return { incomplete: unavailableBrokers.length > 0 || !node.hasActiveController(), unavailableBrokers }
}
