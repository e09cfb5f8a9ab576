import { Argument } from 'commander'
import type { Command } from 'commander'
import type { KafkaClient } from '@kavka/client'
import { maintenanceChange, otherProcesses } from '@kavka/operations'
import { reportIn, reportRequest } from '@kavka/protocol'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { brokerId } from './broker-id.ts'

interface MaintenanceOptions extends ChangeOptions {
  readonly force?: true
  readonly allProcesses?: true
}

const PROPAGATION_MS_MAX = 5_000
const POLL_MS = 50

export function addMaintenanceCommand(broker: Command): void {
  changeCommand(
    broker,
    'maintenance <broker-id>',
    'move all leaderships off a broker so that it can be stopped, or give them back; its replicas stay',
  )
    .addArgument(new Argument('<state>').choices(['on', 'off']))
    .option('--force', 'continue although stopping the broker would make partitions or the quorum unavailable')
    .option('--all-processes', 'include the other brokers of the same host (kavka.processes)')
    .action((text: string, state: 'on' | 'off', options: MaintenanceOptions) => {
      const input = {
        broker: brokerId(text),
        isOn: state === 'on',
        force: options.force,
        allProcesses: options.allProcesses,
      }
      return runAndPrint(options, (client) =>
        runChange(client, options, maintenanceChange, input, async (ids) => {
          const { broker: id, isOn } = input
          const counts = await Promise.all(ids.map((one) => countLeaderships(client, one, isOn)))
          const leaders = counts.reduce((sum, count) => sum + count)
          const others = isOn ? await otherProcesses(client, ids) : []
          const note =
            others.length === 0
              ? ''
              : `Broker ${others.join(', ')} runs on the same host. Before you stop the node, repeat the command with --all-processes.\n`
          return {
            json: { broker: id, maintenance: isOn, leaders, ...(options.allProcesses === true && { brokers: ids }) },
            text: ids.map((one, index) => stateText(one, isOn, counts[index]!)).join('') + note,
          }
        }),
      )
    })
}

function stateText(id: number, isOn: boolean, leaders: number): string {
  if (!isOn) return `Broker ${id} is in service and leads ${leaders} partition(s).\n`
  const led =
    leaders === 0
      ? 'It leads no partition.'
      : `It still leads ${leaders} partition(s) for which no other in-sync replica has caught up.`
  return `Broker ${id} is in maintenance. ${led}\n`
}

/** Brokers learn of the change a moment after the controller's response, so this waits for one and reads from it. */
async function countLeaderships(client: KafkaClient, id: number, isOn: boolean): Promise<number> {
  const deadlineMs = client.scheduler.monotonicMs() + PROPAGATION_MS_MAX
  while (client.scheduler.monotonicMs() < deadlineMs) {
    const response = await client.toController('DescribeReport', reportRequest('placement-status', 'local'))
    const modes = reportIn('placement-status', response)?.modes ?? []
    if (modes.some(({ broker, mode }) => broker === id && mode === 'maintenance') === isOn) break
    await client.pause(POLL_MS)
  }
  const { topics } = await client.toController('Metadata', { topics: null, allowAutoTopicCreation: false })
  return topics.flatMap(({ partitions }) => partitions).filter(({ leaderId }) => leaderId === id).length
}
