/** The timeline for one principal. It includes only the topics that the principal may describe. */
import { formatDuration } from '@kavka/kernel'
import { counted } from '@kavka/operations'
import type { Outage, Timeline, TimelineEvent, TimelineSample } from '../contracts/overview.ts'
import type { RecordedOutage } from './outages.ts'
import type { PartitionCounts, RecordedEvent } from './partition-events.ts'
import type { Leaders, RecordedSample, TimelineRecorder } from './timeline-recorder.ts'
import { addTraffic } from './traffic-meter.ts'
import type { Traffic } from './traffic-meter.ts'

export interface Viewer {
  readonly isVisible: (topic: string) => boolean
  /** The viewer may describe the cluster and every topic, so it is shown the recorded totals. */
  readonly seesAll: boolean
}

const EVENT_TEXTS: Readonly<Record<TimelineEvent['kind'], (node: number | null, partitions: string) => string>> = {
  'node-down': (node) => `Broker ${node} was fenced`,
  'node-up': (node) => `Broker ${node} joined the cluster`,
  'leader-change': (node, partitions) => `Broker ${node} became the leader of ${partitions}`,
  'isr-shrink': (node, partitions) => `Broker ${node} left the ISR of ${partitions}`,
  'isr-expand': (node, partitions) => `Broker ${node} joined the ISR of ${partitions}`,
  'partition-offline': (node, partitions) => `${partitions} led by broker ${node} went offline`,
}

export function timelineFor(recorder: TimelineRecorder, viewer: Viewer, sinceMs: number, nowMs: number): Timeline {
  const isNew = ({ timeMs }: { readonly timeMs: number }): boolean => timeMs > sinceMs
  const leaders = new Map<Leaders, Leaders['total'] | null>()
  return {
    nowMs,
    intervalMs: recorder.intervalMs,
    samples: recorder.samples.filter(isNew).flatMap((sample) => {
      if (!leaders.has(sample.leaders)) leaders.set(sample.leaders, leadersFor(sample.leaders, viewer))
      return sampleFor(sample, leaders.get(sample.leaders)!, viewer)
    }),
    events: recorder.events.filter(isNew).flatMap((event) => eventFor(event, viewer)),
    outages: recorder.outages.flatMap((outage) => outageFor(outage, viewer, recorder.nodeId, nowMs)),
  }
}

function leadersFor({ total, byTopic }: Leaders, { isVisible, seesAll }: Viewer): Leaders['total'] | null {
  if (seesAll) return total
  if (byTopic === null) return null
  const counts = new Map<number, number>()
  for (const [topic, leaders] of byTopic)
    if (isVisible(topic)) for (const id of leaders) counts.set(id, (counts.get(id) ?? 0) + 1)
  return counts
}

function sampleFor(
  { timeMs, total, topics, nodes }: RecordedSample,
  leaders: Leaders['total'] | null,
  { isVisible, seesAll }: Viewer,
): TimelineSample[] {
  if (leaders === null || (topics === null && !seesAll)) return []
  let sum: Traffic = seesAll ? total : [0, 0, 0]
  for (const [topic, traffic] of seesAll ? [] : topics!) if (isVisible(topic)) sum = addTraffic(sum, traffic)
  const [recordsInPerSec, bytesInPerSec, bytesOutPerSec] = sum
  return [
    {
      timeMs,
      recordsInPerSec,
      bytesInPerSec,
      bytesOutPerSec,
      nodes: nodes.map((node) => ({ ...node, leaders: leaders.get(node.id) ?? 0 })),
    },
  ]
}

function eventFor({ timeMs, kind, nodeId, topics }: RecordedEvent, viewer: Viewer): TimelineEvent[] {
  const partitions = topics === null ? 0 : visibleCount(topics, viewer)
  if (topics !== null && partitions === 0) return []
  return [{ timeMs, kind, nodeId, partitions, text: EVENT_TEXTS[kind](nodeId, counted(partitions, 'partition')) }]
}

function outageFor(
  { startMs, endMs, cause, topics }: RecordedOutage,
  viewer: Viewer,
  observer: number,
  nowMs: number,
): Outage[] {
  const partitions = visibleCount(topics, viewer)
  if (partitions === 0) return []
  const durationMs = Math.round((endMs ?? nowMs) - startMs)
  const duration = formatDuration(durationMs)
  const { kind, nodeId } = cause
  const writes = `Writes to ${counted(partitions, 'partition')}`
  const certain = `${writes} ${endMs === null ? 'have been' : 'were'} unavailable for ${duration}`
  const possible = `${writes} may have been unavailable for ${duration}`
  const text = {
    failed: `${certain} after broker ${nodeId} failed`,
    unreachable: `${possible}, while broker ${nodeId} did not respond to broker ${observer}`,
    'cut-off': `${possible}, while broker ${observer} reached no other broker`,
    other: certain,
  }[kind]
  return [{ startMs, endMs, durationMs, nodeId, partitions, text }]
}

function visibleCount(topics: PartitionCounts, { isVisible }: Viewer): number {
  let count = 0
  for (const [topic, partitions] of topics) if (isVisible(topic)) count += partitions
  return count
}
