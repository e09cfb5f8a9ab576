/** Serves the broker reports of @kavka/protocol, and requests them from other brokers. */
import type { BrokerChannel } from '@kavka/coordinator'
import { inSlices, stringifyInSteps } from '@kavka/kernel'
import type { Logger, QuotaShare } from '@kavka/kernel'
import type { Peer } from '@kavka/network'
import { ErrorCode, errorMessage, isPlacementIntent, reportIn, reportRequest } from '@kavka/protocol'
import type {
  ClientReport,
  DescribeReportRequest,
  DescribeReportResponse,
  Encodable,
  GroupPageQuery,
  NodeId,
  PositionQuery,
  PositionsReport,
  QueryOf,
  ReportKind,
  ReportOf,
} from '@kavka/protocol'
import { PartitionReaders } from '../handlers/records/partition-readers.ts'
import type { BrokerServices, ReportPermission } from '../handlers/services.ts'
import type { PlacementService } from '../placement/placement-service.ts'
import { CLUSTER } from '../security/authorizer.ts'
import { mayAll } from '../security/permission.ts'
import type { May } from '../security/permission.ts'
import { ClusterObserver } from './cluster-observer.ts'
import type { ClusterObserverDependencies } from './cluster-observer.ts'
import { groupDetailReport } from './group-report.ts'
import { LagMonitor } from './lag-monitor.ts'
import { LeaderReports } from './leader-reports.ts'

export interface BrokerReporterDependencies
  extends
    ClusterObserverDependencies,
    Pick<
      BrokerServices,
      | 'nodeId'
      | 'scheduler'
      | 'random'
      | 'image'
      | 'groups'
      | 'shareGroups'
      | 'shareConsumption'
      | 'replicas'
      | 'topicMeters'
      | 'transactions'
    > {
  readonly logger: Logger
  readonly lagHistoryBytesMax: number
  readonly brokers: BrokerChannel
  readonly placement: Pick<PlacementService, 'localStatus' | 'status' | 'plan'>
  peers(): Iterable<Peer>
  /** The usage trackers of the fetch and request quotas. */
  quotaShares(): Iterable<QuotaShare>
}

/** Limits the size of the query that a principal without ClusterAction permission can make the broker parse. */
const QUERY_BYTES_MAX = 65_536
const THROTTLED_AGE_MS_MAX = 500
const DENIED = Symbol('denied')

export class BrokerReporter {
  readonly cluster: ClusterObserver
  readonly readers: PartitionReaders
  readonly lag: LagMonitor
  readonly #deps: BrokerReporterDependencies
  readonly #leader: LeaderReports
  #lastThrottled = { atMs: -Infinity, clients: [] as PositionsReport['throttled'] }

  constructor(deps: BrokerReporterDependencies) {
    this.#deps = deps
    this.#leader = new LeaderReports(deps)
    this.readers = new PartitionReaders(deps.scheduler)
    this.cluster = new ClusterObserver(deps)
    this.lag = new LagMonitor({
      ...deps,
      positionsAt: (leader, queries) => this.request(leader, 'positions', queries),
      transactionalIdsAt: (broker, producerIds) => this.request(broker, 'transactional-ids', producerIds),
    })
  }

  /**
   * Sends the request with the identity of this broker. Returns null if the other broker does not respond or does not
   * support the report.
   */
  async request<Kind extends ReportKind>(
    nodeId: NodeId,
    kind: Kind,
    query: QueryOf<Kind>,
  ): Promise<ReportOf<Kind> | null> {
    if (nodeId === this.#deps.nodeId) return (await this.#report(kind, query, mayAll)) as ReportOf<Kind>
    return reportIn(kind, await this.#deps.brokers.request(nodeId, 'DescribeReport', reportRequest(kind, query)))
  }

  /** The response has no report if the kind is unknown or the query is malformed. */
  async respond(
    { kind, query }: DescribeReportRequest,
    may: May<ReportPermission>,
  ): Promise<Encodable<DescribeReportResponse>> {
    const isAllowed = query.length <= QUERY_BYTES_MAX || may('ClusterAction Cluster', CLUSTER)
    const parsedQuery = isAllowed ? parsed(query) : undefined
    const report = parsedQuery === undefined ? undefined : await this.#report(kind, parsedQuery, may)
    if (report === undefined) return {}
    if (report !== DENIED)
      return { report: Buffer.from(await inSlices(this.#deps.scheduler, stringifyInSteps(report))) }
    const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED
    return { errorCode, errorMessage: errorMessage(errorCode) }
  }

  async #report(kind: string, query: unknown, may: May<ReportPermission>): Promise<unknown> {
    const decided = new Map<string, boolean>()
    const isVisible = (topic: string): boolean =>
      decided.get(topic) ?? decided.set(topic, may('Describe Topic', topic)).get(topic)!
    const viewer = { isVisible, mayDescribeTransaction: (id: string) => may('Describe TransactionalId', id) }
    switch (kind) {
      case 'groups': {
        const page = typeof query === 'object' ? (query as GroupPageQuery | null) : null
        const reports = await this.lag.reports((id) => may('Describe Group', id), viewer, page)
        return query === 'totals' || page?.onlyTotals === true
          ? reports.map((one) => ({ ...one, diagnosis: null }))
          : reports
      }
      case 'group': {
        const group = typeof query === 'string' && may('Describe Group', query) ? await this.lag.one(query) : null
        return group && groupDetailReport(group, viewer)
      }
      case 'health':
        return this.cluster.evidence(query === 'thorough' ? query : 'quick', {
          isVisible,
          mayDescribeCluster: may('Describe Cluster', CLUSTER),
        })
      case 'self':
        return may('ClusterAction Cluster', CLUSTER) ? this.cluster.self : DENIED
      case 'topics':
        // As in DescribeLogDirs, sizes require Describe on the cluster.
        return this.#leader.topics(
          (topic) => (query ?? topic) === topic && isVisible(topic),
          may('Describe Cluster', CLUSTER),
        )
      case 'clients':
        return may('Describe Cluster', CLUSTER) ? this.#clients() : DENIED
      case 'traffic':
        return may('ClusterAction Cluster', CLUSTER) ? this.#deps.topicMeters.traffic() : DENIED
      case 'positions':
        if (!may('ClusterAction Cluster', CLUSTER)) return DENIED
        if (!Array.isArray(query) || !query.every(isPositionQuery)) return undefined
        return this.#positions(query)
      case 'transactional-ids':
        if (!may('ClusterAction Cluster', CLUSTER)) return DENIED
        return Array.isArray(query) ? this.#transactionalIds(new Set(query)) : undefined
      case 'placement-status':
        if (!may('Describe Cluster', CLUSTER)) return DENIED
        return query === 'local' ? this.#deps.placement.localStatus : this.#deps.placement.status()
      case 'placement-plan':
        if (!may('Alter Cluster', CLUSTER)) return DENIED
        return isPlanQuery(query) ? this.#deps.placement.plan(query) : undefined
      default:
        for (const { reports = {} } of this.#deps.features)
          if (Object.hasOwn(reports, kind)) return reports[kind]!(query, may)
        return undefined
    }
  }

  async #positions(queries: readonly PositionQuery[]): Promise<PositionsReport> {
    const { positions, reads } = await this.#leader.positions(queries)
    const readers = await inSlices(this.#deps.scheduler, this.readers.of(queries, positions))
    return { positions, throttled: this.#throttled(), readers, reads }
  }

  #transactionalIds(producerIds: ReadonlySet<unknown>): ReportOf<'transactional-ids'> {
    const found: [number, string][] = []
    for (const { producerId, transactionalId } of this.#deps.transactions.transactions())
      if (producerIds.has(producerId)) found.push([producerId, transactionalId])
    return found
  }

  #clients(): readonly ClientReport[] {
    const clients = new Map<string, ClientReport>()
    for (const { listener, session, host, clientId = '', software } of this.#deps.peers()) {
      const principal = `${session.principal.type}:${session.principal.name}`
      const client = {
        listener,
        principal,
        host,
        clientId,
        softwareName: software.name,
        softwareVersion: software.version,
      }
      const key = JSON.stringify(client)
      clients.set(key, { ...client, connections: (clients.get(key)?.connections ?? 0) + 1 })
    }
    return [...clients.values()]
  }

  /** The search visits every connection, so the many small requests of a background measurement share one. */
  #throttled(): PositionsReport['throttled'] {
    const nowMs = this.#deps.scheduler.monotonicMs()
    if (nowMs - this.#lastThrottled.atMs >= THROTTLED_AGE_MS_MAX)
      this.#lastThrottled = { atMs: nowMs, clients: this.#findThrottled(nowMs) }
    return this.#lastThrottled.clients
  }

  #findThrottled(nowMs: number): PositionsReport['throttled'] {
    const shares = Array.from(this.#deps.quotaShares()).filter(
      (share) => share.pauseMs(nowMs) > 0 || share.owedMs(nowMs) > 0,
    )
    if (shares.length === 0) return []
    const throttled = new Map<string, PositionsReport['throttled'][number]>()
    const free = new Set<string>()
    for (const { session, host, clientId = '' } of this.#deps.peers()) {
      const { name } = session.principal
      if (shares.some((share) => (share.user ?? name) === name && (share.clientId ?? clientId) === clientId))
        throttled.set(`${host} ${clientId}`, { host, clientId })
      else free.add(`${host} ${clientId}`)
    }
    // A group knows only the host and client ID of a member, which a user with another quota can share.
    return Array.from(throttled).flatMap(([key, client]) => (free.has(key) ? [] : client))
  }
}

function parsed(query: Buffer): unknown {
  try {
    return JSON.parse(query.toString())
  } catch {
    return undefined
  }
}

function isPlanQuery(query: unknown): query is QueryOf<'placement-plan'> {
  const { intent, cordon, dataLoss } = (query ?? {}) as Partial<Record<keyof QueryOf<'placement-plan'>, unknown>>
  if (dataLoss !== undefined && dataLoss !== 'all' && dataLoss !== 'unclean-internal') return false
  return isPlacementIntent(intent) && (cordon === null || typeof cordon === 'string')
}

function isPositionQuery(query: unknown): query is PositionQuery {
  if (!Array.isArray(query)) return false
  const [topic, partition, offset, shareGroup, scope = null] = query as unknown[]
  const hasOffset = offset === null || Number.isSafeInteger(offset)
  return (
    typeof topic === 'string' &&
    Number.isSafeInteger(partition) &&
    hasOffset &&
    (scope === null || scope === 'brief' || Array.isArray(scope)) &&
    (shareGroup === null || typeof shareGroup === 'string')
  )
}
