/** A deleted schemas topic is an outage while it can be restored. A new topic would prevent the restore. */
import type { RegistryOptions } from '../registry-node.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from '../state/errors.ts'

export function topicInTrash({ topic }: RegistryOptions): RegistryResult<never> {
  return rejected(
    'STORE_FAILED',
    `Topic ${topic} was deleted. To get the schemas back, run: kavka topic restore ${topic}. To start again without them, run: kavka topic purge ${topic}`,
  )
}
