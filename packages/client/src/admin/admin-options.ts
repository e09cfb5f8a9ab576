import type { KafkaClient } from '../cluster/kafka-client.ts'

export interface AdminOptions {
  /** The timeout of the whole call, including retries. Default: `default.api.timeout.ms`. */
  readonly timeoutMs?: number
}

export interface WriteOptions extends AdminOptions {
  /** The controller checks the request and changes nothing. */
  readonly validateOnly?: boolean
}

/** The `timeoutMs` field of a request, which limits how long the broker waits for the controller. */
export function brokerTimeoutMs({ config }: KafkaClient, { timeoutMs }: AdminOptions): number {
  return timeoutMs ?? config.requestTimeoutMs
}
