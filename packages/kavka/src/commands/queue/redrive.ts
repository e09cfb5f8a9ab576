import type { Command } from 'commander'
import { Consumer, Producer } from '@kavka/client'
import { redrive, RedriveError, redriveSummary } from '@kavka/coordinator'
import type { Redriven, RedriveOptions } from '@kavka/coordinator'
import { redriveGroupOf } from '@kavka/protocol'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { clientCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { clientPropertiesOf } from '../../session/client-properties.ts'
import { withRemedy } from '../../session/denials.ts'
import { asUsageError, isGroupDenial } from '../../session/failures.ts'
import { reach } from '../../session/reach.ts'
import { existingTopics } from '../topic/existing-topics.ts'
import { waitForLeaders } from '../wait-for-leaders.ts'

export function addRedriveCommand(parent: Command): void {
  clientCommand(
    parent,
    'redrive <topic>',
    'send the records of a dead-letter queue (DLQ) topic back to their source topics',
  )
    .option('--to <topic>', 'send the records to this topic instead')
    .option('-n, --num <count>', 'stop after this many records', wholeNumber('--num', 1))
    .option('--again', 'include records that were already redriven')
    .option('--skip-rejected', 'skip records whose destination topic is deleted or rejects them; they stay in the DLQ')
    .option('-y, --yes', 'skip the confirmation prompt')
    .action(async (topic: string, options: RedriveOptions & ClientOptions & ConfirmOptions) => {
      const properties = { ...clientPropertiesOf(options), 'enable.auto.commit': 'false' }
      const consumers: Consumer[] = []
      try {
        consumers.push(new Consumer({ ...properties, 'isolation.level': 'read_committed' }), new Consumer(properties))
        const [deadLetters, originals] = consumers as [Consumer, Consumer]
        await reach(deadLetters.client, properties)
        const [view] = await existingTopics(
          deadLetters.client,
          options.to === undefined ? [topic] : [topic, options.to],
        )
        await waitForLeaders(
          deadLetters.client,
          view!.partitions.map(({ partition }) => ({ topic, partition })),
        )
        await confirm(`Send the dead-letter records of ${topic} to ${options.to ?? 'their source topics'}?`, options)
        const redriven = await redrive(topic, options, {
          deadLetters,
          originals,
          properties,
          openProducer: (settings) => new Producer(settings),
          warn: (text) => process.stderr.write(`${text}\n`),
        })
        process.stdout.write(
          options.json === true ? `${JSON.stringify(jsonOf(redriven), null, 2)}\n` : redriveSummary(redriven),
        )
      } catch (error) {
        const about = isGroupDenial(error) ? redriveGroupOf(topic) : topic
        const failure = asUsageError(error, error instanceof RedriveError ? null : about)
        throw consumers[0] === undefined ? failure : withRemedy(failure, consumers[0].client.config)
      } finally {
        for (const consumer of consumers) consumer.abort()
      }
    })
}

function jsonOf({ sent, skipped, rejected }: Redriven): unknown {
  return { sent: Object.fromEntries(sent), skipped, ...(rejected > 0 ? { rejected } : {}) }
}
