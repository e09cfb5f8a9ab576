import { addressText, controllerIdOf } from '@kavka/client'
import { route } from '@kavka/http'
import type { Route, RouteContext } from '@kavka/http'
import { backupReportIn, diagnoseCluster } from '@kavka/operations'
import type { ClusterEvidence, NodeId } from '@kavka/protocol'
import { authorizedOperations } from '../authorized-operations.ts'
import type { ConsoleNode } from '../console-node.ts'
import { commands } from '../contracts/commands.ts'
import { getOverview, getTimeline } from '../contracts/overview.ts'
import type { Overview } from '../contracts/overview.ts'
import type { TimelineRecorder } from './timeline-recorder.ts'
import { timelineFor } from './timeline-view.ts'

export function overviewRoutes(node: ConsoleNode, recorder: TimelineRecorder): readonly Route[] {
  return [
    route({ ...getOverview, handle: (context) => overviewOf(node, recorder, context) }),
    route({
      ...getTimeline,
      handle: (context) => {
        const access = node.accessOf(context)
        const { mayDescribeTopic: isVisible } = access
        const seesAll = access.may('Describe') && node.image().topics.byName.keys().every(isVisible)
        return timelineFor(recorder, { isVisible, seesAll }, context.query.since, node.scheduler.wallMs())
      },
    }),
  ]
}

async function overviewOf(node: ConsoleNode, recorder: TimelineRecorder, context: RouteContext): Promise<Overview> {
  const { kafka } = context
  const access = node.accessOf(context)
  const reported = await node.health(access)
  // The timeline pings the brokers continuously, so it notices an unresponsive one sooner than a report does.
  const { unreachable } = recorder.probes
  const brokers = reported.brokers.map((one) =>
    one.responds === null && unreachable.includes(one.id as NodeId) ? { ...one, responds: false } : one,
  )
  const { status, summary, verdicts, nodes, offline, underMinIsr, underReplicated } = diagnoseCluster({
    ...reported,
    brokers,
  })
  if (kafka.cluster.brokers.length === 0 && verdicts.some(({ kind }) => kind === 'unpreferred-leaders'))
    await kafka.refresh()
  const own = kafka.cluster.broker(node.nodeId) ?? kafka.cluster.brokers[0]
  const bootstrap = own === undefined ? 'localhost:9092' : addressText(own)
  return {
    clusterId: node.clusterId,
    nodeId: node.nodeId,
    status,
    summary,
    problems: verdicts.map((one) =>
      one.kind === 'unpreferred-leaders' ? { ...one, command: commands.electLeaders(bootstrap) } : one,
    ),
    controllerId: controllerIdOf(reported.controller),
    nodes,
    topics: reported.topics,
    partitions: reported.partitions,
    offlinePartitions: offline.length,
    underMinIsrPartitions: underMinIsr.length,
    underReplicatedPartitions: underReplicated.length,
    backup: backupOf(reported),
    canControlNodes: node.supervisor !== null && access.may('Alter'),
    authorizedOperations: authorizedOperations(access),
  }
}

function backupOf(evidence: ClusterEvidence): Overview['backup'] {
  const { isEnabled = false, points = 0, newest } = backupReportIn(evidence) ?? {}
  return isEnabled || points > 0 ? { isEnabled, points, ageMs: newest?.ageMs ?? null } : null
}
