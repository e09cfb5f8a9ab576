import { ApiKey } from '@kavka/protocol'
import type { JoinGroupRequest } from '@kavka/protocol'
import type { ClientLibrary } from './client-advice.ts'
import type { BrokerCall } from './sandbox.ts'

/** A program may consume and produce with different libraries. Null means not used or not recognized. */
export type Clients = Readonly<Record<'consumer' | 'producer', ClientLibrary | null>>

/** Matches the software name of ApiVersions, or the default client ID of a library that sends no such name. */
const NAMES: readonly (readonly [RegExp, ClientLibrary])[] = [
  [/^confluent-kafka-javascript/, '@confluentinc/kafka-javascript'],
  [/rdkafka|^confluent-kafka-/, 'librdkafka'],
  [/^apache-kafka-java$/, 'the Java client'],
  [/^kafkajs$/, 'kafkajs'],
  [/^kavka$/, 'kavka/client'],
  [/^kafka-python/, 'kafka-python'],
  [/^aiokafka/, 'aiokafka'],
  [/^kgo$/, 'franz-go'],
  [/^sarama$/, 'Sarama'],
]
/** kafkajs sends no software name, and most programs replace its client ID. */
const KAFKAJS_ASSIGNOR = 'RoundRobinAssigner'

/** Recognizes the program's client libraries from its requests. */
export class SeenClients implements Clients {
  consumer: ClientLibrary | null = null
  producer: ClientLibrary | null = null
  #kafkajsClientId: string | null = null

  observe({ apiKey, request, softwareName, clientId }: BrokerCall, role: keyof Clients): void {
    if (
      apiKey === ApiKey.JoinGroup &&
      (request as JoinGroupRequest).protocols.some(({ name }) => name === KAFKAJS_ASSIGNOR)
    )
      this.#kafkajsClientId = clientId
    const name = softwareName ?? (clientId === this.#kafkajsClientId ? 'kafkajs' : clientId)
    this[role] ??= NAMES.find(([pattern]) => pattern.test(name))?.[1] ?? null
  }
}
