import { Option } from 'commander'
import type { Command } from 'commander'
import type { KafkaClient } from '@kavka/client'
import { placementControlChange, placementStatus } from '@kavka/operations'
import type { PlacementControl } from '@kavka/operations'
import { placementIntent } from '@kavka/protocol'
import { runChange } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { conclude, follow } from '../placement/follow.ts'
import { operationCommand, rateParser, runOperation } from '../placement/operation-command.ts'
import type { OperationOptions } from '../placement/operation-command.ts'
import { statusText } from '../placement/texts.ts'

interface RebalanceOptions extends OperationOptions {
  readonly status?: true
  readonly wait?: true
  readonly cancel?: true
  readonly setThrottle?: number
  readonly continuous?: 'on' | 'off'
}

const MODES = ['status', 'cancel', 'setThrottle', 'continuous']

export function addRebalanceCommand(cluster: Command): void {
  const mode = (name: string, flags: string, description: string): Option =>
    new Option(flags, description).conflicts([
      ...MODES.filter((other) => other !== name),
      ...(name === 'status' ? ['dryRun'] : []),
      'detach',
      'throttle',
    ])
  operationCommand(cluster, 'rebalance', 'even out replicas, leaders and bytes across brokers, racks and disks')
    .addOption(mode('status', '--status', 'show the running operation of any type, or the last one'))
    .option('--wait', 'with --status: wait until the operation ends')
    .addOption(mode('cancel', '--cancel', 'cancel the running operation; completed moves stay'))
    .addOption(
      mode('setThrottle', '--set-throttle <size>', 'change the throttle of the running operation').argParser(
        rateParser('--set-throttle'),
      ),
    )
    .addOption(
      mode(
        'continuous',
        '--continuous <state>',
        'let the cluster fill new brokers and rebuild the replicas of lost ones by itself',
      ).choices(['on', 'off']),
    )
    .action((options: RebalanceOptions) => {
      if (options.wait === true && options.status !== true) throw new UsageError('kavka: --wait requires --status')
      return runAndPrint(options, (client) => rebalance(client, options))
    })
}

async function rebalance(client: KafkaClient, options: RebalanceOptions): Promise<CommandResult> {
  if (options.status === true) return options.wait === true ? wait(client, options) : status(client)
  const control = controlOf(options)
  if (control !== null)
    return runChange(client, options, placementControlChange, control, async ({ operationId }) => {
      const report = await placementStatus(client)
      if (control.kind !== 'cancel') return { json: report, text: statusText(report) }
      const note = report.isContinuous
        ? 'Continuous rebalancing may start another operation; --continuous off prevents that.\n'
        : ''
      return { json: report, text: operationId === null ? 'No operation is running.\n' : statusText(report) + note }
    })
  const intent = placementIntent({ type: 'rebalance' })
  return runOperation(client, options, { intent, unchangedText: 'The cluster is balanced.' })
}

function controlOf({ cancel, setThrottle, continuous }: RebalanceOptions): PlacementControl | null {
  if (cancel === true) return { kind: 'cancel' }
  if (setThrottle !== undefined) return { kind: 'throttle', throttleBytesPerSecond: setThrottle }
  return continuous === undefined ? null : { kind: 'continuous', isOn: continuous === 'on' }
}

async function status(client: KafkaClient): Promise<CommandResult> {
  const report = await placementStatus(client)
  return { json: report, text: statusText(report) }
}

async function wait(client: KafkaClient, { timeout = Infinity }: RebalanceOptions): Promise<CommandResult> {
  const { operation } = await placementStatus(client)
  if (operation === null) return status(client)
  const text = conclude(await follow(client, operation.id, timeout))
  return { json: await placementStatus(client), text }
}
