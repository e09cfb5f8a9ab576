import type { Command } from 'commander'
import type { KafkaClient } from '@kavka/client'
import { resetApplicationChange } from '@kavka/operations'
import type { ResetSteps, ShownPlan } from '@kavka/operations'
import { table } from '../../output/table.ts'
import { changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'
import { failureOfGroup, warnOfEffects } from '../group/group-messages.ts'

interface ResetOptions extends ChangeOptions {
  readonly to: string
  readonly allowSkip?: true
}

export function addResetCommand(streams: Command): void {
  changeCommand(
    streams,
    'reset <application>',
    'delete the state of a stopped application, and reset its input offsets',
  )
    .option('--to <position>', 'start, end or a time (@2026-12-31T12:00, @-2h)', 'start')
    .option('--allow-skip', 'let a time skip unread records')
    .action((id: string, options: ResetOptions) =>
      runAndPrint(options, (client) => reset(client, id, options).catch(failureOfGroup(id))),
    )
}

async function reset(client: KafkaClient, application: string, options: ResetOptions): Promise<CommandResult> {
  const input = { application, to: options.to, allowSkip: options.allowSkip }
  const result = await runChange(client, options, resetApplicationChange, input, (steps, plan) => {
    warnOfEffects(plan, options)
    return { json: steps, text: tableOf(steps) }
  })
  if (options.dryRun !== true) return result
  const plan = result.json as ShownPlan<object, ResetSteps>
  return { json: { ...plan, ...plan.steps }, text: `${tableOf(plan.steps)}\n${result.text}` }
}

function tableOf({ internalTopics, offsets }: ResetSteps): string {
  const rows = [
    ...internalTopics.map((topic) => [topic, 'all', 'delete']),
    ...offsets.map(({ topic, partition, offset }) => [topic, String(partition), `read from offset ${offset}`]),
  ]
  return table(['TOPIC', 'PARTITION', 'ACTION'], rows)
}
