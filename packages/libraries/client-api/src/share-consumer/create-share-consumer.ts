/** The share consumer (KIP-932), in the handler style of kafkajs's consumer. */
import type { ClientContext } from '../base/context.ts'
import type { ShareConsumer, ShareConsumerConfig } from '../types/share-consumer.ts'
import { EVENTS, ShareMember } from './share-member.ts'

export function createShareConsumer(context: ClientContext, config: ShareConsumerConfig): ShareConsumer {
  const member = new ShareMember(context, config)
  return {
    connect: (options) => member.connect(options?.signal),
    subscribe: (subscription) => member.subscribe(subscription),
    run: async (options) => member.run(options),
    messages: (options = {}) => member.messages(options),
    [Symbol.asyncIterator]: () => member.messages({}),
    stop: () => member.stop(),
    disconnect: () => member.disconnect(),
    [Symbol.asyncDispose]: () => member.disconnect(),
    on: member.emitter.on,
    events: EVENTS,
    logger: () => member.logger,
  }
}
