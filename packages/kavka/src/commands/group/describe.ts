import type { Command } from 'commander'
import { addressText } from '@kavka/client'
import { section, table } from '../../output/table.ts'
import { watchableCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { describeGroup } from './group-lag.ts'
import type { GroupLag } from './group-lag.ts'

const COMMITTED_OFFSETS = { column: 'COMMITTED', offset: 'committed offset', reset: 'auto.offset.reset' }
const START_OFFSETS = { column: 'START', offset: 'start offset', reset: 'share.auto.offset.reset' }

export function addDescribeGroupCommand(group: Command): void {
  watchableCommand(
    group,
    'describe <groups...>',
    'show the members, committed offsets and lag of consumer, share and streams groups',
  ).action((names: readonly string[], options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const groups = await Promise.all(names.map((name) => describeGroup(client, name)))
      return { json: groups.map(summaryOf), text: groups.map(textOf).join('\n') }
    }),
  )
}

function summaryOf({ groupId, type, state, assignor, coordinator, members, partitions, report }: GroupLag) {
  return {
    group: groupId,
    type,
    state,
    assignor,
    coordinator: `${addressText(coordinator)} (${coordinator.nodeId})`,
    lag: partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0),
    lagSeconds: report?.lagSeconds ?? null,
    diagnosis: report?.diagnosis ?? null,
    members: members.map(({ memberId, clientId, host, assignment }) => ({
      member: memberId,
      client: clientId,
      host,
      partitions: assignment.length,
    })),
    partitions,
  }
}

function textOf(group: GroupLag): string {
  const { type, members, partitions, lag: known, lagSeconds, diagnosis, ...rest } = summaryOf(group)
  const unknown = partitions.filter(({ lag }) => lag === null).length
  const summary = {
    ...rest,
    ...(type === 'consumer' ? {} : { type }),
    lag: unknown === 0 ? known : `${known}, excluding ${unknown} of ${partitions.length} partitions`,
    ...(lagSeconds === null ? {} : { 'lag in seconds': Math.round(lagSeconds) }),
    ...(diagnosis === null ? {} : { diagnosis: diagnosis.summary, advice: diagnosis.advice }),
  }
  const evidence = (diagnosis?.evidence ?? []).map((fact, index) => [index === 0 ? 'evidence' : '', fact])
  const rows = partitions.map(({ topic, partition, committed, end, lag, member }) => [
    topic,
    partition,
    committed,
    end,
    lag,
    member,
  ])
  const { column, offset, reset } = type === 'share' ? START_OFFSETS : COMMITTED_OFFSETS
  const uncommitted = partitions.filter(({ committed }) => committed === null).length
  return [
    table([summary.group, ''], [...Object.entries(summary).slice(1), ...evidence]),
    ...(members.length === 0
      ? []
      : [
          section(
            'MEMBERS',
            table(
              ['MEMBER', 'CLIENT', 'HOST', 'PARTITIONS'],
              members.map((member) => Object.values(member)),
            ),
          ),
        ]),
    ...(rows.length === 0
      ? []
      : [section('PARTITIONS', table(['TOPIC', 'PARTITION', column, 'END', 'LAG', 'MEMBER'], rows))]),
    ...(uncommitted === 0
      ? []
      : [`No ${offset} for ${uncommitted} of ${partitions.length} partitions: consumers start there at ${reset}.\n`]),
  ].join('\n')
}
