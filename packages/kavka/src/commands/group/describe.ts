import { addressText } from '@kavka/client'
import { counted, describeGroupLag } from '@kavka/operations'
import type { GroupLag } from '@kavka/operations'
import type { Command } from 'commander'
import { paragraphs, table, tableSection } from '../../output/table.ts'
import { watchableCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { failureOfGroup } from './group-messages.ts'

const COMMITTED_OFFSETS = { column: 'COMMITTED', offset: 'committed offset', reset: 'auto.offset.reset' }
const START_OFFSETS = { column: 'START', offset: 'start offset', reset: 'share.auto.offset.reset' }

export function addDescribeGroupCommand(group: Command): void {
  watchableCommand(
    group,
    'describe <groups...>',
    'show the members, committed offsets and lag of consumer, share and streams groups',
  ).action((names: readonly string[], options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const groups = await Promise.all(names.map((name) => describeGroupLag(client, name).catch(failureOfGroup(name))))
      return { json: groups.map(summaryOf), text: groups.map(textOf).join('\n') }
    }),
  )
}

function summaryOf(group: GroupLag) {
  const { groupId, type, state, assignor, coordinator, members, partitions, report, deadLetterQueue } = group
  const lag = totalLag(partitions)
  return {
    group: groupId,
    type,
    state,
    assignor,
    coordinator: `${addressText(coordinator)} (${coordinator.nodeId})`,
    lag,
    lagSeconds: lag === null ? null : (report?.lagSeconds ?? null),
    diagnosis: report?.diagnosis ?? null,
    ...(deadLetterQueue === null ? {} : { deadLetterQueue }),
    members: members.map(({ id, clientId, host, assignment }) => ({
      member: id,
      client: clientId,
      host,
      partitions: assignment.length,
    })),
    partitions,
  }
}

/** Omits the partitions without a committed offset. Null if a leader did not answer, or if nothing is committed. */
function totalLag(partitions: GroupLag['partitions']): number | null {
  const lags = partitions.filter(({ committed }) => committed !== null).map(({ lag }) => lag)
  if (lags.includes(null) || (lags.length === 0 && partitions.some(({ end, lag }) => end !== 0 && lag !== 0)))
    return null
  return lags.reduce<number>((sum, lag) => sum + lag!, 0)
}

function deadLetterText({ topic, awaitingRedrive: count }: NonNullable<GroupLag['deadLetterQueue']>): string {
  if (count === null) return `${topic} (record count unknown)`
  if (count === 0) return `${topic} has no records awaiting a redrive.`
  return `${topic} has ${counted(count, 'record')} awaiting a redrive. Run \`kavka queue redrive ${topic}\` when the jobs can succeed.`
}

function textOf(group: GroupLag): string {
  const { type, members, partitions, lag: known, lagSeconds, diagnosis, deadLetterQueue, ...rest } = summaryOf(group)
  const unknown = partitions.filter(({ lag }) => lag === null).length
  const summary = {
    ...rest,
    ...(type === 'consumer' ? {} : { type }),
    lag:
      known === null
        ? 'Unknown'
        : unknown === 0
          ? known
          : `${known}, excluding ${unknown} of ${partitions.length} partitions`,
    ...(lagSeconds === null ? {} : { 'lag in seconds': Math.round(lagSeconds) }),
    ...(deadLetterQueue === undefined ? {} : { DLQ: deadLetterText(deadLetterQueue) }),
    ...(diagnosis === null ? {} : { diagnosis: diagnosis.summary, advice: diagnosis.advice }),
  }
  const evidence = (diagnosis?.evidence ?? []).map((fact) => ['evidence', fact])
  const rows = partitions.map(({ topic, partition, committed, end, lag, member }) => [
    topic,
    partition,
    committed,
    end,
    lag ?? (committed === null ? null : 'Unknown'),
    member,
  ])
  const { column, offset, reset } = type === 'share' ? START_OFFSETS : COMMITTED_OFFSETS
  const uncommitted = partitions.filter(({ committed, lag }) => committed === null && lag === null).length
  const memberRows = members.map((member) => Object.values(member))
  return paragraphs(
    table([summary.group, ''], [...Object.entries(summary).slice(1), ...evidence]),
    tableSection('MEMBERS', ['MEMBER', 'CLIENT', 'HOST', 'PARTITIONS'], memberRows),
    tableSection('PARTITIONS', ['TOPIC', 'PARTITION', column, 'END', 'LAG', 'MEMBER'], rows),
    uncommitted > 0 &&
      `No ${offset} for ${uncommitted} of ${partitions.length} partitions: consumers start there at ${reset}.\n`,
  )
}
