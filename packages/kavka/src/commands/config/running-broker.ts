import type { ConfigResource, KafkaClient } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { UsageError } from '../../usage-error.ts'

/** Throws if the resource is a stopped broker, because a request to it would wait until it times out. */
export function requireRunning(client: KafkaClient, { type, name }: ConfigResource): void {
  const running = client.cluster.brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
  if (type !== ConfigResourceType.BROKER || name === '' || running.includes(Number(name))) return
  throw new UsageError(`kavka: broker ${name} is not running; running brokers: ${running.join(', ')}`)
}
