import { otherProcesses, placementControlChange, placementStatus, withAllProcesses } from '@kavka/operations'
import { placementIntent } from '@kavka/protocol'
import type { Command } from 'commander'
import { changeAndPrint, changeCommand } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { operationCommand, runOperation } from '../placement/operation-command.ts'
import type { OperationOptions } from '../placement/operation-command.ts'
import { brokerId } from './broker-id.ts'

interface DecommissionOptions extends OperationOptions {
  readonly acceptDataLoss?: true
  readonly allProcesses?: true
  readonly force?: true
  readonly keepController?: true
}

export function addDecommissionCommands(broker: Command): void {
  operationCommand(
    broker,
    'decommission <broker-ids...>',
    'move all replicas off brokers, remove them from the controller quorum and unregister them',
  )
    .option('--all-processes', 'include the other brokers of the same hosts (kavka.processes)')
    .option(
      '--accept-data-loss',
      'restart partitions empty on other brokers if all their replicas are on these brokers and out of reach',
    )
    .option(
      '--force',
      'accept that partitions end up in fewer racks; implies --accept-data-loss for internal topics with unclean.leader.election.enable=true',
    )
    .option('--keep-controller', 'leave the nodes in the controller quorum')
    .action((texts: readonly string[], options: DecommissionOptions) => {
      const named = [...new Set(texts.map(brokerId))]
      const { force: mayLoseRacks = false, keepController: keepsController = false } = options
      return runAndPrint(options, async (client) => {
        const ids = options.allProcesses === true ? await withAllProcesses(client, named) : named
        const { modes } = await placementStatus(client)
        const brokers = ids.filter((id) => modes.find((one) => one.broker === id)?.mode !== 'decommissioned')
        const unchangedText = `Broker ${ids.join(', ')} is already decommissioned.`
        if (brokers.length === 0)
          return {
            json: { result: 'unchanged', plan: null, operation: null, progress: null },
            text: `${unchangedText}\n`,
          }
        return runOperation(client, options, {
          intent: placementIntent({ type: 'decommission', brokers, mayLoseRacks, keepsController }),
          dataLoss: options.acceptDataLoss === true ? 'all' : mayLoseRacks ? 'unclean-internal' : undefined,
          unchangedText,
          completedText: nextStepText(ids, await otherProcesses(client, ids), keepsController),
        })
      })
    })
  changeCommand(
    broker,
    'recommission <broker-ids...>',
    'stop the decommission of brokers, or let decommissioned brokers register again',
  ).action((texts: readonly string[], options: ChangeOptions) => {
    const brokers = [...new Set(texts.map(brokerId))]
    return changeAndPrint(options, placementControlChange, { kind: 'recommission', brokers }, () => ({
      json: { brokers },
      text: `Broker ${brokers.join(', ')} accepts replicas. Fill it with \`kavka cluster rebalance\`; if it has left the quorum, \`kavka quorum add\` makes it a voter again.\n`,
    }))
  })
}

/** The processes of a host stop together, so `others` would go down with a stopped node. */
function nextStepText(ids: readonly number[], others: readonly number[], keepsController: boolean): string {
  if (others.length > 0)
    return `Do not stop the node: broker ${others.join(', ')} on the same host is still in use. To remove the whole host, run \`kavka broker decommission ${others.join(' ')}\`. To remove its last processes, lower kavka.processes and restart the node.`
  return keepsController
    ? `If node ${ids.join(', ')} is a controller, restart it with process.roles=controller.`
    : `Node ${ids.join(', ')} can be stopped now.`
}
