/**
 * The kinds of DescribeReport, which returns state that only one broker has. Queries and reports are JSON documents.
 * Fields may only be added, because nodes of different versions exchange reports.
 */
import type { DescribeReportRequest, DescribeReportResponse } from './gen/index.ts'
import type { BrokerSelfReport, ClusterEvidence, StartupReport } from './health-reports.ts'
import type { TopicPartition } from './ids.ts'
import type { LoadReport } from './load-reports.ts'
import type { PlacementIntent } from './placement-commands.ts'
import type { PlacementPlanReport, PlacementStatusReport } from './placement-reports.ts'
import type { OffsetGap } from './offset-gaps.ts'

export const LAG_CAUSES = [
  'awaiting-redrive',
  'dlq-blocked',
  'no-members',
  'partition-unavailable',
  'commits-failing',
  'open-transaction',
  'quota',
  'rebalance-loop',
  'stuck-partition',
  'failing-records',
  'offset-out-of-range',
  'slow-consumers',
  'not-subscribed',
  'unknown',
] as const

export type LagCause = (typeof LAG_CAUSES)[number]

export interface LagDiagnosis {
  readonly cause: LagCause
  readonly summary: string
  readonly advice: string
  readonly partitions: TopicPartition[]
  /** The observations that the verdict rests on. */
  readonly evidence?: string[]
  /** The transaction that blocks the group. */
  readonly transactionalId: string | null
}

export interface PartitionLagReport extends TopicPartition {
  /** If null, the lag is a lower bound: it counts only the records since the partition was first measured. */
  readonly committedOffset: number | null
  readonly endOffset: number | null
  readonly lag: number | null
  readonly lagSeconds: number | null
  readonly inFlight: number | null
}

export interface GroupReport {
  readonly id: string
  readonly type: string
  readonly state: string
  readonly memberCount: number
  readonly topics: { readonly topic: string; readonly lag: number | null; readonly uncommittedPartitions?: number }[]
  /** Null if the lag of a partition is unknown. */
  readonly lag: number | null
  readonly lagSeconds: number | null
  /** Subscribed partitions that have records but no committed offset. They make the lag a lower bound. */
  readonly uncommittedPartitions: number
  readonly trend: 'growing' | 'shrinking' | 'steady' | null
  readonly consumedPerSec: number | null
  readonly producedPerSec: number | null
  readonly diagnosis: LagDiagnosis | null
}

export interface GroupDetailReport extends GroupReport {
  readonly partitions: PartitionLagReport[]
  readonly history: { readonly timeMs: number; readonly lag: number }[]
  readonly rebalances: {
    readonly startedAtMs: number
    readonly durationMs: number | null
    readonly epoch: number
    readonly reason: string
    readonly description: string
    readonly clientId: string | null
  }[]
}

/** The totals for the partitions that the broker leads. */
export type TopicReport = readonly [
  topic: string,
  records: number,
  sizeBytes: number | null,
  lastRecordMs: number | null,
  partitions: number,
]

/** Counters since the broker started. */
export type TrafficReport = readonly [topic: string, recordsIn: number, bytesIn: number, bytesOut: number]

export interface ClientReport {
  readonly listener: string
  readonly principal: string
  readonly host: string
  readonly clientId: string
  readonly softwareName: string
  readonly softwareVersion: string
  readonly connections: number
}

/**
 * `offset` is set to ask about the records from that offset on. `scope` limits the leader's work: a list asks only for
 * the readers with those client IDs, and `brief` asks for no readers and no log read.
 */
export type PositionQuery = readonly [
  topic: string,
  partition: number,
  offset: number | null,
  shareGroup: string | null,
  scope?: 'brief' | readonly string[] | null,
]

export interface LeaderPosition {
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
  readonly gaps?: readonly OffsetGap[] | undefined
  /** The time since an open transaction last wrote to the partition. */
  readonly transactionAgeMs: number | null
  /** The producer whose open transaction holds the last stable offset (LSO). */
  readonly transactionProducerId?: number | null | undefined
  /** Of the next record. Negative if no record is left, and null if it is not known. */
  readonly timestampMs: number | null
  /** The offset of the next record that is neither a marker nor aborted. Null if there is none or it is not known. */
  readonly nextRecordOffset: number | null
  /** The records from the offset on. In a long backlog, each offset after the next record counts as one. */
  readonly records: number | null
  /** The DLQ topic to which the share group cannot write, and the reason. */
  readonly blockedDeadLetters?: string | undefined
  /** The first offset that cannot be read because of corruption. */
  readonly corruptOffset?: number | null | undefined
  readonly inFlight: number | null
  readonly failing?: FailingRecords | undefined
}

/** The records of a partition that a share group without a delivery limit keeps redelivering. */
export interface FailingRecords {
  readonly count: number
  readonly firstOffset: number
  /** The deliveries of the first record. */
  readonly deliveryCount: number
  /** So many records wait that no new ones are delivered. */
  readonly blocksNewRecords: boolean
}

/** An open connection that has fetched a partition. */
export interface PartitionReader {
  readonly clientId: string
  readonly host: string
  readonly isReadCommitted: boolean
  /** The offset of the latest fetch. */
  readonly offset: number
  /** The connection had received every readable record when it sent that fetch. */
  readonly isAtEnd: boolean
  readonly idleMs: number
  /** Set if the connection has gone back to an offset and received its records again. */
  readonly repeat: {
    readonly offset: number
    readonly count: number
    readonly spanMs: number
    readonly idleMs: number
  } | null
}

export interface PositionsReport {
  /** The positions, in the order of the queries. An entry is null if the broker is not the leader of the partition. */
  readonly positions: readonly (LeaderPosition | null)[]
  /** Clients that are throttled by a fetch or request quota. */
  readonly throttled: readonly { readonly clientId: string; readonly host: string }[]
  /** By `topic-partition`, for the partitions with lag. */
  readonly readers: readonly (readonly [partition: string, readers: readonly PartitionReader[]])[]
  /** The log reads that the report took. */
  readonly reads: number
}

/** The weight of a page, unless it is the last. It has the groups in the order of their IDs. 0.7.0 returns all. */
export const GROUPS_PER_PAGE = 10_000

/** A group with many topics counts as several toward the size of a page. */
export function pageWeightOf({ topics }: Pick<GroupReport, 'topics'>): number {
  return 1 + (topics.length >> 2)
}

export interface GroupPageQuery {
  /** The last ID of the previous page. */
  readonly after: string | null
  readonly onlyTotals: boolean
}

/** A report has only the topics and groups that the principal may describe. */
export interface BrokerReports {
  /** With `totals`, the broker may omit the diagnoses, which are most of the report. */
  readonly groups: { readonly query: GroupPageQuery | 'totals' | null; readonly report: readonly GroupReport[] }
  readonly group: { readonly query: string; readonly report: GroupDetailReport | null }
  /** With `quick`, the broker does not wait for nodes that are slow to respond. */
  readonly health: { readonly query: 'quick' | 'thorough'; readonly report: ClusterEvidence }
  /** Requires ClusterAction. */
  readonly self: { readonly query: null; readonly report: BrokerSelfReport }
  /** Only a starting broker has it. It must be the first request of a connection, because all others wait. */
  readonly startup: { readonly query: null; readonly report: StartupReport }
  /** One topic, or all. */
  readonly topics: { readonly query: string | null; readonly report: readonly TopicReport[] }
  /** The bytes in the bucket for each partition of one tiered topic, or of all. Requires Describe on the cluster. */
  readonly tiers: {
    readonly query: string | null
    readonly report: readonly (readonly [topic: string, sizeBytes: readonly number[]])[]
  }
  /** Requires Describe on the cluster. */
  readonly clients: { readonly query: null; readonly report: readonly ClientReport[] }
  /** The broker measures only while it is asked. Not before 0.8.0. */
  readonly load: { readonly query: null; readonly report: LoadReport }
  /** Requires ClusterAction. */
  readonly traffic: { readonly query: null; readonly report: readonly TrafficReport[] }
  /** Requires ClusterAction. */
  readonly positions: { readonly query: readonly PositionQuery[]; readonly report: PositionsReport }
  /** Requires ClusterAction. The transactional IDs of those producer IDs that the broker coordinates. */
  readonly 'transactional-ids': {
    readonly query: readonly number[]
    readonly report: readonly (readonly [producerId: number, transactionalId: string])[]
  }
  /** Requires Describe on the cluster. With `local`, the broker does not ask the runner for the progress. */
  readonly 'placement-status': { readonly query: 'local' | null; readonly report: PlacementStatusReport }
  /** Requires Alter on the cluster. `cordon` is a directory to treat as cordoned on the intent's brokers. */
  readonly 'placement-plan': {
    readonly query: {
      readonly intent: PlacementIntent
      readonly cordon: string | null
      /**
       * Lets a decommission give up partitions that have no reachable replica. `unclean-internal` covers only
       * the internal topics that have `unclean.leader.election.enable=true`.
       */
      readonly dataLoss?: 'all' | 'unclean-internal' | undefined
    }
    readonly report: PlacementPlanReport
  }
}

export type ReportKind = keyof BrokerReports
export type QueryOf<Kind extends ReportKind> = BrokerReports[Kind]['query']
export type ReportOf<Kind extends ReportKind> = BrokerReports[Kind]['report']

export function reportRequest<Kind extends ReportKind>(kind: Kind, query: QueryOf<Kind>): DescribeReportRequest {
  return { kind, query: Buffer.from(JSON.stringify(query)) }
}

/** Returns null if the broker does not support the report. */
export function reportIn<Kind extends ReportKind>(
  _kind: Kind,
  response: DescribeReportResponse | null,
): ReportOf<Kind> | null {
  return JSON.parse(response?.report?.toString() ?? 'null') as ReportOf<Kind> | null
}
