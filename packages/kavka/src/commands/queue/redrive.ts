import { Option } from 'commander'
import type { Command } from 'commander'
import { Consumer, Producer } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { redriveChange, redriveSummary } from '@kavka/operations'
import type { RedriveClients, Redriven, RedriveOptions } from '@kavka/operations'
import { redriveGroupOf } from '@kavka/protocol'
import { wholeNumber } from '../../session/client-options.ts'
import { clientPropertiesOf } from '../../session/client-properties.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'
import { failureOfGroup } from '../group/group-messages.ts'

type Options = RedriveOptions & ChangeOptions & { readonly allGroups?: true }

export function addRedriveCommand(parent: Command): void {
  changeCommand(
    parent,
    'redrive <topic>',
    'send the records of a dead-letter queue (DLQ) topic back to their source topics',
  )
    .option('--group <name>', 'send only the records of this group or application')
    .addOption(new Option('--all-groups', 'send the records of every group').conflicts('group'))
    .option('--to <topic>', 'send the records to this topic instead')
    .option('-n, --num <count>', 'stop after this many records', wholeNumber('--num', 1))
    .option('--again', 'include records that were already redriven')
    .option('--skip-rejected', 'skip records whose destination topic is deleted or rejects them; they stay in the DLQ')
    .action((topic: string, options: Options) =>
      runAndPrint(options, (client) => redrive(client, topic, options).catch(failureOfGroup(redriveGroupOf(topic)))),
    )
}

async function redrive(client: KafkaClient, topic: string, options: Options): Promise<CommandResult> {
  const properties = { ...clientPropertiesOf(options), 'enable.auto.commit': 'false' }
  using consumers = new DisposableStack()
  const open = (more = {}) => consumers.adopt(new Consumer({ ...properties, ...more }), (one) => one.abort())
  const clients: RedriveClients = {
    deadLetters: open({ 'isolation.level': 'read_committed', 'auto.offset.reset': 'earliest' }),
    originals: open(),
    properties,
    openProducer: (settings) => new Producer(settings),
    warn: (text) => process.stderr.write(`${text}\n`),
  }
  const { group, allGroups, to, num, again, skipRejected } = options
  const input = { topic, group, allGroups, to, num, again, skipRejected, clients }
  return await runChange(client, options, redriveChange, input, (done) => ({
    json: jsonOf(done),
    text: redriveSummary(done),
  }))
}

function jsonOf({ sent, skipped, rejected }: Redriven): unknown {
  return { sent: Object.fromEntries(sent), skipped, ...(rejected > 0 ? { rejected } : {}) }
}
