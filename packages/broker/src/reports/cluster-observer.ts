/** Gathers the evidence for the cluster's health from this broker's metadata, the controller and the other brokers. */
import { controllerIn, DESCRIBE_QUORUM_REQUEST } from '@kavka/client'
import {
  awaitsReplicas,
  directoryOf,
  hasOnlineDirectory,
  degradationOf,
  hostOf,
  isDemoted,
  LOST_DIRECTORY,
  minIsrCap,
  modeOf,
  readOnlyReason,
  rebuiltReplicaOf,
  runningOperation,
  upgradeStatus,
} from '@kavka/controller'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import type { BrokerChannel } from '@kavka/coordinator'
import { inSlices, sleep } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import { surveyInSteps } from '@kavka/operations'
import { ApiKey, reportIn, reportRequest } from '@kavka/protocol'
import type {
  BrokerSelfReport,
  ClusterEvidence,
  ControllerEvidence,
  DescribeQuorumResponse,
  LostQuorum,
  NodeId,
  QueryOf,
  TopicsEvidence,
} from '@kavka/protocol'
import { contextOfNode } from '../controller-gateway/controller-gateway.ts'
import type { BrokerServices, ReportPermission } from '../handlers/services.ts'
import { replicasBehind } from '../lifecycle/readiness.ts'
import type { PlacementService } from '../placement/placement-service.ts'
import type { May } from '../security/permission.ts'
import { settledWithin } from './settled-within.ts'

export interface ClusterObserverDependencies extends Pick<
  BrokerServices,
  'nodeId' | 'scheduler' | 'image' | 'imageChanges' | 'replicas' | 'controller'
> {
  /** A channel whose responses are never queued behind slow requests. */
  readonly probes: BrokerChannel
  readonly placement: Pick<PlacementService, 'localStatus'>
  readonly interBrokerListener: string
  /** The version and commit. */
  readonly build: string
  /** The epoch of this process's registration. */
  brokerEpoch(): number
  lostQuorum(): LostQuorum | null
  minIsr(topic: string): number
  /** Includes the dynamic settings. */
  currentConfig(): BrokerConfig
  offlineDirectories(): readonly string[]
  fullDirectories(): readonly string[]
  isExhausted(): boolean
  replicationProblems(): readonly string[]
  readonly features: readonly FeatureReports[]
}

export interface Viewer {
  readonly isVisible: (topic: string) => boolean
  readonly mayDescribeCluster: boolean
}

/** An optional feature's additions to the broker reports. */
export interface FeatureReports {
  /** The feature's own kinds of report. Each checks its own permissions. */
  readonly reports?: Readonly<Record<string, (query: unknown, may: May<ReportPermission>) => unknown>>
  selfReport?(): Partial<BrokerSelfReport>
  /** Returns the feature's fields of any broker's report, without the data that the viewer may not see. */
  redact?(report: BrokerSelfReport, viewer: Viewer): Partial<BrokerSelfReport>
  evidence?(image: MetadataImage, viewer: Viewer): Partial<ClusterEvidence>
}

/** `isSilent` is false while the node has been failing to respond for too short a time to call it unresponsive. */
type Outcome<Value> = { readonly value: Value } | { readonly value?: undefined; readonly isSilent: boolean }

interface Round {
  readonly controller: ControllerEvidence
  readonly peers: ReadonlyMap<number, Outcome<BrokerSelfReport | null>>
}

/** A scrape or the console must not wait for an unresponsive node. They find it in a later round. */
const WAIT_MS = { quick: 500, thorough: 4_000 } as const
const SILENT_MS = 2_000
const RETRY_MS = 200
const SURVEYED = ['topics', 'brokers', 'configs', 'placement'] as const

export class ClusterObserver {
  readonly #deps: ClusterObserverDependencies
  readonly #startedMs: number
  readonly #rounds = new Map<QueryOf<'health'>, Promise<Round>>()
  /** The time of the first unanswered request to each process. */
  readonly #askedSinceMs = new Map<string, number>()
  #hasCaughtUp = false
  #survey: { readonly image: MetadataImage; readonly topics: Promise<TopicsEvidence> } | null = null

  constructor(deps: ClusterObserverDependencies) {
    this.#deps = deps
    this.#startedMs = deps.scheduler.monotonicMs()
    const unsubscribe = deps.imageChanges.subscribe(() => {
      this.#hasCaughtUp = isInSync(deps.image(), deps.nodeId, deps.brokerEpoch())
      if (this.#hasCaughtUp) unsubscribe()
    })
  }

  get self(): BrokerSelfReport {
    const { scheduler, controller, replicas, placement } = this.#deps
    const corruptLogs = []
    for (const { role, leaderId, log, topicPartition } of replicas.partitions()) {
      const blocksClients =
        role === 'leader' || (log.awaitsRecovery === true && (role === 'offline' || leaderId === null))
      if (blocksClients && log.corruption !== null && log.corruption.found !== 'missing-tail')
        corruptLogs.push({ ...topicPartition, offset: log.corruption.offset })
    }
    return {
      controllerId: controller.activeControllerId(),
      build: this.#deps.build,
      uptimeMs: Math.round(scheduler.monotonicMs() - this.#startedMs),
      hasCaughtUp: this.#hasCaughtUp,
      offlineDirectories: this.#deps.offlineDirectories(),
      fullDirectories: this.#deps.fullDirectories(),
      isExhausted: this.#deps.isExhausted(),
      corruptLogs,
      replicationProblems: this.#deps.replicationProblems(),
      placementStall: placement.localStatus.progress?.stall?.message ?? null,
      ...this.#merged((feature) => feature.selfReport?.()),
    }
  }

  async evidence(depth: QueryOf<'health'>, viewer: Viewer): Promise<ClusterEvidence> {
    const { nodeId } = this.#deps
    // Concurrent callers share one round of requests.
    const round = this.#rounds.getOrInsertComputed(depth, () =>
      this.#ask(WAIT_MS[depth]).finally(() => this.#rounds.delete(depth)),
    )
    const { controller, peers } = await round
    const image = this.#deps.image()
    const brokers = Array.from(image.brokers.values(), ({ id, fenced, inControlledShutdown }) => {
      const outcome = id === nodeId ? { value: this.self } : fenced ? undefined : peers.get(id)
      return {
        id,
        host: hostOf(image, id),
        isFenced: fenced,
        isStopping: inControlledShutdown,
        mode: modeOf(image, id),
        // A fenced broker is reported as down, although its demotion continues when it returns.
        degradation: fenced ? undefined : (degradationOf(image, id) ?? undefined),
        responds: outcome === undefined ? null : 'isSilent' in outcome ? (outcome.isSilent ? false : null) : true,
        self: outcome?.value ? visibleTo(viewer, this.#redacted(outcome.value, viewer)) : null,
      }
    })
    return {
      ...(await this.#topics(image, viewer)),
      observer: nodeId,
      controller: viewer.mayDescribeCluster || controller.kind !== 'active' ? controller : { kind: 'unauthorized' },
      brokers: brokers.toSorted((a, b) => a.id - b.id),
      operation: viewer.mayDescribeCluster ? (runningOperation(image)?.type ?? null) : null,
      ...(viewer.mayDescribeCluster && { upgrade: upgradeStatus(image), lostQuorum: this.#deps.lostQuorum() }),
      ...this.#merged((feature) => feature.evidence?.(image, viewer)),
    }
  }

  #redacted(report: BrokerSelfReport, viewer: Viewer): BrokerSelfReport {
    return { ...report, ...this.#merged((feature) => feature.redact?.(report, viewer)) }
  }

  #merged<Fields>(fieldsOf: (feature: FeatureReports) => Fields): Fields {
    return Object.assign({}, ...this.#deps.features.map(fieldsOf)) as Fields
  }

  async #ask(waitMs: number): Promise<Round> {
    const { nodeId, controller, probes, scheduler } = this.#deps
    const others = () => [...this.#deps.image().brokers.values()].filter(({ id, fenced }) => id !== nodeId && !fenced)
    const keys = new Map(others().map(({ id, epoch }) => [id, `${id} ${epoch}`]))
    const current = new Set(['controller', ...keys.values()])
    for (const key of this.#askedSinceMs.keys()) if (!current.has(key)) this.#askedSinceMs.delete(key)
    const askPeer = async (id: NodeId): Promise<BrokerSelfReport | null | undefined> => {
      // A broker that is fenced during the round is not asked again.
      if (this.#deps.image().brokers.get(id)?.fenced !== false) return null
      const response = await probes.request(id, 'DescribeReport', reportRequest('self', null))
      return response === null ? undefined : reportIn('self', response)
    }
    // A broker that is known not to respond gets only enough time to show that it has recovered.
    const waitMsOf = (id: NodeId, key: string): number => {
      const isSilent = scheduler.monotonicMs() - (this.#askedSinceMs.get(key) ?? Infinity) >= SILENT_MS
      return isSilent || degradationOf(this.#deps.image(), id)?.cause === 'disk-hung' ? WAIT_MS.quick : waitMs
    }
    const [quorum, peers] = await Promise.all([
      this.#outcomeOf('controller', waitMs, () => this.#describeQuorum(waitMs)),
      Promise.all(
        Array.from(
          keys,
          async ([id, key]) => [id, await this.#outcomeOf(key, waitMsOf(id, key), () => askPeer(id))] as const,
        ),
      ),
    ])
    const isLost = 'isSilent' in quorum && (quorum.isSilent || controller.activeControllerId() === null)
    return { controller: quorum.value ?? { kind: isLost ? 'none' : 'unknown' }, peers: new Map(peers) }
  }

  /** Repeats a request that fails, which it signals with undefined, until `waitMs` have passed. */
  async #outcomeOf<Value>(key: string, waitMs: number, ask: () => Promise<Value | undefined>): Promise<Outcome<Value>> {
    const { scheduler } = this.#deps
    const startedMs = scheduler.monotonicMs()
    const sinceMs = this.#askedSinceMs.getOrInsert(key, startedMs)
    let value: Value | undefined
    const repeat = async (): Promise<void> => {
      while ((value = await ask()) === undefined) {
        await sleep(scheduler, RETRY_MS)
        if (scheduler.monotonicMs() - startedMs >= waitMs) return
      }
      this.#askedSinceMs.delete(key)
    }
    await settledWithin(scheduler, waitMs, [repeat()])
    return value === undefined ? { isSilent: scheduler.monotonicMs() - sinceMs >= SILENT_MS } : { value }
  }

  async #describeQuorum(timeoutMs: number): Promise<ControllerEvidence | undefined> {
    const { controller, interBrokerListener } = this.#deps
    // A response after `timeoutMs` still shows that the controller is not silent.
    const request = { apiKey: ApiKey.DescribeQuorum, apiVersion: 2, body: DESCRIBE_QUORUM_REQUEST }
    const context = contextOfNode(interBrokerListener)
    const result = await controller.request({ ...request, timeoutMs: Math.max(timeoutMs, SILENT_MS) }, context)
    const found = result.kind === 'answered' ? controllerIn(result.body as DescribeQuorumResponse) : null
    return found?.kind === 'active' ? found : undefined
  }

  /** A survey visits every partition, so that of the whole cluster is kept until the metadata changes. */
  #topics(image: MetadataImage, { isVisible }: Viewer): Promise<TopicsEvidence> {
    const visible = [...image.topics.byName.values()].filter(({ name }) => isVisible(name))
    if (visible.length < image.topics.byName.size) return this.#surveyOf(image, visible)
    const kept = this.#survey
    if (kept !== null && SURVEYED.every((part) => kept.image[part] === image[part])) return kept.topics
    this.#survey = { image, topics: this.#surveyOf(image, visible) }
    return this.#survey.topics
  }

  #surveyOf(image: MetadataImage, topics: readonly TopicImage[]): Promise<TopicsEvidence> {
    const steps = surveyInSteps(topics, {
      minIsrOf: (topic) => this.#deps.minIsr(topic),
      isGrowing: (name) => {
        const topic = image.topics.byName.get(name)!
        return (
          awaitsReplicas(image, this.#deps.currentConfig(), topic) && readOnlyReason(image.links, topic.id) === null
        )
      },
      shouldLead: (id) =>
        modeOf(image, id) === null &&
        !isDemoted(image, id as NodeId) &&
        image.brokers.get(id as NodeId)?.inControlledShutdown === false,
      minIsrCapOf: (partition, topic) => minIsrCap(image, image.topics.byName.get(topic)!.id, partition),
      detailsOf(partition, topic) {
        const { replicas, elr } = partition
        const lost = replicas.filter((id) => directoryOf(partition, id) === LOST_DIRECTORY)
        const withoutDirectory = replicas.filter((id) => {
          const broker = image.brokers.get(id)
          return broker !== undefined && !lost.includes(id) && !hasOnlineDirectory(broker, directoryOf(partition, id))
        })
        const rebuiltOn = rebuiltReplicaOf(image, image.topics.byName.get(topic)!.id, partition.partition)
        return { elr, withoutDirectory, lost, rebuilt: replicas.filter((id) => id === rebuiltOn) }
      },
    })
    return inSlices(this.#deps.scheduler, steps)
  }
}

/** Images from before this process registered describe its predecessor. */
function isInSync(image: MetadataImage, id: NodeId, epoch: number): boolean {
  const broker = image.brokers.get(id)
  return broker?.epoch === epoch && !broker.fenced && replicasBehind(image, id, 1) === 0
}

/** Paths, addresses and placement operations require Describe on the cluster. */
function visibleTo({ isVisible, mayDescribeCluster }: Viewer, self: BrokerSelfReport): BrokerSelfReport {
  const corruptLogs = self.corruptLogs.filter(({ topic }) => isVisible(topic))
  if (mayDescribeCluster) return { ...self, corruptLogs }
  const offlineDirectories = self.offlineDirectories.map(() => 'a log directory')
  const fullDirectories = self.fullDirectories.map(() => 'a log directory')
  const hidden = { replicationProblems: [], placementStall: null, build: undefined }
  return { ...self, corruptLogs, offlineDirectories, fullDirectories, ...hidden }
}
