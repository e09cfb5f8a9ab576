/** The object that `kafka.consumer()` returns. Its methods do not use `this`, so they can be destructured. */
import { describeGroup } from '../admin/groups.ts'
import { abortable } from '../base/abortable.ts'
import { invalid } from '../base/arguments.ts'
import { clusterIdProperty } from '../base/cluster-id.ts'
import type { ClientContext } from '../base/context.ts'
import { translateError } from '../errors/translate-error.ts'
import type { Consumer, ConsumerConfig, ConsumerMessagesConfig, ConsumerRunConfig } from '../types/consumer.ts'
import { EVENTS } from './events.ts'
import { runningHandlerOf, throwIfHandlerExpired } from './handler-scope.ts'
import { Lifecycle } from './lifecycle.ts'
import { iterateMessages } from './message-iterator.ts'
import { offsetsToCommitOf, seekTargetOf, selectionsOf } from './partition-arguments.ts'
import { runSettingsOf } from './settings.ts'

export function createConsumer(context: ClientContext, config: ConsumerConfig): Consumer {
  context.options.check('consumer', config)
  const life = new Lifecycle(context, config)
  const { groupId } = config
  return {
    connect: async ({ signal } = {}) => {
      signal?.throwIfAborted()
      await abortable(translated(life.core().then(({ client }) => client.refresh())), signal)
      life.emitter.emit(EVENTS.CONNECT)
    },
    disconnect: () => life.disconnect(),
    subscribe: async (subscription) => {
      context.options.check('subscribe', subscription)
      if (life.isRunning) throw invalid('Cannot subscribe to topic while consumer is running')
      await abortable(translated(life.subscriptions.add(subscription, () => life.core())), subscription.signal)
    },
    stop: () => life.stop(),
    run: async (options = {}) => {
      context.options.check('run', options)
      await run(life, groupId, options)
    },
    messages: (options = {}) => {
      context.options.check('run', options)
      return messages(life, options)
    },
    commitOffsets: async (offsets) => {
      const checked = offsetsToCommitOf(offsets)
      throwIfHandlerExpired()
      life.requireRun()
      const active = life.activeRun!
      await active.started
      if (active.session === null) throw invalid(`Failed to commit: the consumer has left group ${groupId}`)
      await active.session.commitOffsets(checked)
    },
    seek: (target) => {
      const checked = seekTargetOf(target)
      throwIfHandlerExpired()
      life.requireRun().seek(checked)
    },
    pause: (selections) => life.requireRun().setPaused(selectionsOf('pause', selections), true),
    resume: (selections) => life.requireRun().setPaused(selectionsOf('resume', selections), false),
    paused: () => life.run?.session?.paused ?? [],
    describeGroup: () => translated(life.core().then(({ client }) => describeGroup(client, groupId))),
    groupMetadata: () => {
      const metadata = life.activeRun?.session?.groupMetadata ?? null
      if (metadata === null) throw invalid(`The consumer is not a member of group ${groupId}. Await consumer.run first`)
      return metadata
    },
    on: life.emitter.on,
    logger: () => life.logger,
    events: EVENTS,
    ...clusterIdProperty(() => life.activeRun?.session?.clusterId),
    [Symbol.asyncIterator]: () => messages(life, {}),
    [Symbol.asyncDispose]: () => life.disconnect(),
  }
}

async function run(life: Lifecycle, groupId: string, options: ConsumerRunConfig): Promise<void> {
  const settings = runSettingsOf(options)
  const { signal } = options
  signal?.throwIfAborted()
  if (life.isRunning)
    return life.logger.warn('consumer#run was called, but the consumer is already running', { groupId })
  const started = life.start(settings)
  signal?.addEventListener('abort', () => started.stop(), { signal: started.stopping })
  // The new run starts only after the calling handler has returned.
  if (runningHandlerOf(life.emitter) === null) await started.started
}

function messages(life: Lifecycle, options: ConsumerMessagesConfig): ReturnType<Consumer['messages']> {
  const settings = runSettingsOf(options)
  return iterateMessages((eachMessage) => {
    if (life.isRunning) throw invalid('Cannot iterate over messages while the consumer is running')
    return life.start({ ...settings, concurrency: 1, eachMessage })
  }, options.signal)
}

function translated<Result>(promise: Promise<Result>): Promise<Result> {
  return promise.catch((error: unknown) => {
    throw translateError(error)
  })
}
