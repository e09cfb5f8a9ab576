import { topicPartitionName } from '@kavka/protocol'
import type { ClusterEvidence } from '@kavka/protocol'
import { lateWriteFindings } from '../link/link-findings.ts'
import { counted, listed } from '../wording.ts'
import { verdict } from './verdict.ts'
import type { Verdict } from './verdict.ts'

const EXAMPLES_MAX = 3

export function linkVerdicts(evidence: ClusterEvidence): Verdict[] {
  return [...stopVerdicts(evidence), ...lateWriteVerdicts(evidence)]
}

function lateWriteVerdicts({ linkLateWrites = [] }: ClusterEvidence): Verdict[] {
  return Array.from(
    Map.groupBy(linkLateWrites, ({ link }) => link),
    ([link, writes]) =>
      verdict({
        kind: 'link-late-writes',
        reason: 'link-source',
        severity: 'warning',
        cause: `The source of cluster link ${link} has records that this cluster lacks (late-writes).`,
        fix: `${lateWriteFindings(link, writes)[0]!.message}.`,
        command: `kavka link status ${link}`,
        evidence: [],
        count: writes.length,
        topics: [...new Set(writes.map(({ topic }) => topic))],
      }),
  )
}

function stopVerdicts({ linkStops = [] }: ClusterEvidence): Verdict[] {
  return Array.from(
    Map.groupBy(linkStops, ({ link }) => link),
    ([link, stops]) => {
      const count = stops.reduce((sum, one) => sum + one.count, 0)
      const topics = stops.map(({ topic }) => topic)
      const command = `kavka link status ${link}`
      return verdict({
        kind: 'link-stopped',
        reason: 'link-source',
        severity: 'warning',
        cause: `Cluster link ${link} has stopped copying ${counted(count, 'partition')} of ${listed(topics)}.`,
        fix: `A stopped partition waits for your decision. \`${command}\` lists the choices.`,
        command,
        evidence: stops.slice(0, EXAMPLES_MAX).map((one) => `${topicPartitionName(one)}: ${one.message}`),
        count,
        topics,
      })
    },
  )
}
