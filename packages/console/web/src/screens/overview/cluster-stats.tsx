import { Link } from '@tanstack/react-router'
import type { Overview, TimelineSample } from '../../api/contracts.ts'
import { Stats } from '../../components/stats.tsx'
import { formatByteRate, formatCount, formatDuration, formatRate, plural } from '../../format/quantities.ts'

export function ClusterStats({ overview, sample }: { overview: Overview; sample: TimelineSample | undefined }) {
  const { offlinePartitions, underMinIsrPartitions, underReplicatedPartitions, controllerId } = overview
  const isStale = overview.problems.some(({ kind }) => kind === 'no-controller')
  // The controller is also unknown to a user who may not describe the cluster.
  const unknownController = isStale ? 'No active controller' : 'Controller not shown'
  const ifStale = isStale && { value: 'Unknown', detail: 'Needs an active controller' }
  const brokers = overview.nodes.filter((node) => node.isBroker)
  const up = brokers.filter((node) => node.state === 'up').length
  return (
    <Stats
      items={[
        {
          label: 'Brokers up',
          value: <Link to="/brokers">{`${up} of ${brokers.length}`}</Link>,
          tone: up < brokers.length ? 'danger' : undefined,
          detail: controllerId === null ? unknownController : `Controller: node ${controllerId}`,
        },
        {
          label: 'Topics',
          value: <Link to="/topics">{formatCount(overview.topics)}</Link>,
          detail: plural(overview.partitions, 'partition'),
        },
        {
          label: 'Records in',
          value: formatRate(sample?.recordsInPerSec),
          detail: formatByteRate(sample?.bytesInPerSec),
        },
        { label: 'Bytes out', value: formatByteRate(sample?.bytesOutPerSec), detail: 'To consumers' },
        {
          label: 'Under-replicated',
          value: formatCount(underReplicatedPartitions),
          tone: underReplicatedPartitions > 0 ? 'warning' : undefined,
          detail: `${formatCount(underMinIsrPartitions)} under min ISR`,
          ...ifStale,
        },
        {
          label: 'Offline',
          value: formatCount(offlinePartitions),
          tone: offlinePartitions > 0 ? 'danger' : undefined,
          detail: 'Partitions',
          ...ifStale,
        },
        ...backupStats(overview),
      ]}
    />
  )
}

function backupStats({ backup, problems }: Overview) {
  if (backup === null) return []
  const isAtRisk = problems.some(({ kind }) =>
    ['backup-damaged', 'backup-failed', 'backup-stale', 'backup-partial', 'backup-disabled'].includes(kind),
  )
  return [
    {
      label: 'Backup age',
      value: backup.ageMs === null ? 'None yet' : formatDuration(backup.ageMs),
      tone: isAtRisk ? ('warning' as const) : undefined,
      detail: backup.isEnabled ? plural(backup.points, 'restore point') : 'Backup disabled',
    },
  ]
}
