/** The entry point of applications. */
import { createAdmin } from './admin/create-admin.ts'
import { createContext } from './base/context.ts'
import type { ClientContext } from './base/context.ts'
import { createConsumer } from './consumer/create-consumer.ts'
import { createProducer } from './producer/create-producer.ts'
import { createShareConsumer } from './share-consumer/create-share-consumer.ts'
import type { Admin, AdminConfig } from './types/admin.ts'
import type { Consumer, ConsumerConfig } from './types/consumer.ts'
import type { KafkaConfig } from './types/kafka.ts'
import type { Logger } from './types/logger.ts'
import type { Producer, ProducerConfig } from './types/producer.ts'
import type { ShareConsumer, ShareConsumerConfig } from './types/share-consumer.ts'

export class Kafka {
  readonly #context: ClientContext

  /** Checks the options, but does not connect. */
  constructor(config: KafkaConfig) {
    this.#context = createContext(config)
  }

  producer(config: ProducerConfig = {}): Producer {
    return createProducer(this.#context, config)
  }

  consumer(config: ConsumerConfig): Consumer {
    return createConsumer(this.#context, config)
  }

  shareConsumer(config: ShareConsumerConfig): ShareConsumer {
    return createShareConsumer(this.#context, config)
  }

  admin(config?: AdminConfig): Admin {
    return createAdmin(this.#context, config)
  }

  logger(): Logger {
    return this.#context.logger
  }
}
