import { seededRandom } from '@kavka/kernel'
import { listed } from '@kavka/operations'
import { historyCheckers } from '../checkers/all-checkers.ts'
import { resultOf, runCheckers } from '../checkers/checker.ts'
import type { CheckResult } from '../checkers/checker.ts'
import type { ChaosCluster } from '../cluster/chaos-cluster.ts'
import { ClusterAccess } from '../cluster/cluster-access.ts'
import { asProblems, nodeProblems, replicaProblems } from '../cluster/cluster-health.ts'
import { readProfile } from '../cluster/cluster-profile.ts'
import type { ClusterProfile } from '../cluster/cluster-profile.ts'
import { removeResources, resourcesOf } from '../cluster/test-resources.ts'
import { errorText } from '../error-text.ts'
import { Transfers } from '../transfers/transfers.ts'
import { retried, untilNone } from '../waiting.ts'
import { Workload } from '../workload/workload.ts'
import type { ChaosResult } from './chaos-result.ts'
import { windowOf } from './fault-record.ts'
import type { FaultRecord } from './fault-record.ts'
import { FaultSeries } from './fault-series.ts'
import { judgeAvailability } from './judge-availability.ts'
import { inSyncMinOf, limitsOf } from './run-options.ts'
import type { ChaosOptions, RunLimits } from './run-options.ts'
import { watchDisruptions } from './watch-disruptions.ts'

/** The pause between two transfer orders, as a multiple of a producer's pause. A transaction costs more. */
const TRANSFER_PAUSES = 2
/** How long reads may lag behind acknowledged writes while no fault is active. */
const LAG_MS_MAX = 10_000
/** The time for a rebalance, in addition to a session timeout and a few heartbeats. */
const REBALANCE_MS_MAX = 22_000
const CLEAN_UP_MS_MAX = 15_000

/** Starts the workload, injects faults and checks the history. Rejects if the run cannot start or is interrupted. */
export async function runChaos(options: ChaosOptions, cluster: ChaosCluster): Promise<ChaosResult> {
  const access = new ClusterAccess(cluster)
  try {
    const profile = await retried(() => readProfile(access.admin, options.topic))
    if (!cluster.isManaged) await checkReady(cluster, access, profile, options.topic)
    const limits = limitsOf(options, profile)
    await options.approve?.(limits)
    options.signal?.throwIfAborted()
    return await new ChaosRun({ ...options, ...limits }, cluster, access, profile).run()
  } finally {
    access.close()
  }
}

async function checkReady(
  cluster: ChaosCluster,
  { admin }: ClusterAccess,
  profile: ClusterProfile,
  prefix: string,
): Promise<void> {
  const problems = await retried(async () => {
    const lagging = await replicaProblems(admin, profile)
    return lagging.length > 0 ? lagging : nodeProblems(admin, profile)
  }).catch(asProblems)
  problems.push(...((await cluster.notReady?.()) ?? []))
  if (problems.length > 0) throw new Error(`The cluster is not healthy, so nothing was changed: ${listed(problems)}`)
  const taken = await retried(() => resourcesOf(admin, prefix))
  if (taken.length > 0) throw new Error(`The prefix ${prefix} is in use, so nothing was changed: ${listed(taken)}`)
  // A missing permission must not look like an outage later.
  for (const type of ['group', 'transaction'] as const)
    await admin.toCoordinator({ type, key: prefix }, 'Metadata', { topics: [] })
}

class ChaosRun {
  readonly #options: ChaosOptions & RunLimits
  readonly #cluster: ChaosCluster
  readonly #workload: Workload
  readonly #series: FaultSeries
  readonly #obstacles: string[] = []
  readonly #outages: string[] = []
  #transfers: Transfers | null = null

  constructor(
    options: ChaosOptions & RunLimits,
    cluster: ChaosCluster,
    access: ClusterAccess,
    profile: ClusterProfile,
  ) {
    this.#options = options
    this.#cluster = cluster
    const topicConfigs = {
      'min.insync.replicas': String(inSyncMinOf(options)),
      'segment.bytes': '1048576',
      ...options.topicConfigs,
    }
    this.#workload = new Workload({ ...options, topicConfigs }, { access, profile, random: randomOf(options.seed + 1) })
    this.#series = new FaultSeries(options, cluster, this.#workload)
  }

  async run(): Promise<ChaosResult> {
    try {
      const transfers = await this.#startClients()
      const startedMs = performance.now()
      const faults = await this.#faults()
      return await this.#judge(transfers, faults, startedMs)
    } finally {
      this.#transfers?.abort()
      await Promise.allSettled([this.#transfers?.stop(), this.#workload.stop()])
      await this.#workload.view.stop()
      if (!this.#cluster.isManaged) await this.#cleanUp()
    }
  }

  async #startClients(): Promise<Transfers> {
    const { topic, replicationFactor, everyMs, seed, log } = this.#options
    const { access, profile, errors } = this.#workload.context
    log('Starting producers, consumers and transactions')
    for (const [type, isUsable] of Object.entries(profile.groups))
      if (!isUsable) log(`Skipping groups of type ${type}: the cluster's version or settings do not allow their test`)
    await this.#workload.start()
    this.#transfers = await Transfers.start(
      {
        clientProperties: access.properties,
        clientDeps: { connect: access.connect },
        sessionMs: profile.classicSessionMs,
        prefix: topic,
        replicationFactor,
        everyMs: everyMs * TRANSFER_PAUSES,
      },
      { random: randomOf(seed + 2), errors },
    )
    await this.#series.untilRecovered('after the start of the clients')
    await this.#untilActive(this.#transfers)
    return this.#transfers
  }

  /** Without a transaction, the transaction checks would pass without evidence. */
  async #untilActive(transfers: Transfers): Promise<void> {
    const { recoveryMsMax: withinMs, signal } = this.#options
    const [problem] = await untilNone(
      () => {
        this.#workload.assertAlive()
        return transfers.hasCommitted ? [] : ['No transaction committed before the first fault']
      },
      { withinMs, signal },
    )
    if (problem !== undefined)
      throw new Error(`${problem}. Client errors: ${[...this.#workload.context.errors.keys()].join(', ') || 'none'}`)
  }

  async #faults(): Promise<readonly FaultRecord[]> {
    const { nemeses, signal, log } = this.#options
    if (nemeses === 'watch') return watchDisruptions(this.#workload, this.#options)
    try {
      await this.#series.inject(nemeses)
    } catch (error) {
      const failures = (await this.#cluster.restore?.()) ?? []
      if (signal?.aborted === true)
        throw new Error([signal.reason, ...failures].map(errorText).join('. '), { cause: error })
      log(`No more faults are injected. ${errorText(error)}`)
      this.#incomplete.push(errorText(error), ...failures)
    }
    return this.#series.faults
  }

  /** In a deployed cluster, the cause of an incomplete run can be the user's command or cable. */
  get #incomplete(): string[] {
    return this.#cluster.isManaged ? this.#outages : this.#obstacles
  }

  async #judge(transfers: Transfers, faults: readonly FaultRecord[], startedMs: number): Promise<ChaosResult> {
    const { seed, nemeses, log } = this.#options
    const workload = this.#workload
    const stalls = faults.every(({ isRecovered }) => isRecovered) ? this.#outages : this.#incomplete
    if (nemeses === 'watch' && faults.at(-1)?.isRecovered === false)
      this.#obstacles.push(`The cluster had not recovered when the watch ended: ${faults.at(-1)!.description}`)
    log('Waiting until the groups consume every partition')
    stalls.push(...(await this.#untilOwned()))
    if (this.#incomplete.length === 0) await this.#untilWritten()
    const endedMs = performance.now()
    log('Reading all records back')
    const audits: CheckResult[] = []
    await this.#readBack(transfers, audits, stalls).catch((error: unknown) =>
      this.#incomplete.push(`The final read failed: ${errorText(error)}`),
    )
    const history = workload.history.history()
    const inSyncMin = inSyncMinOf(this.#options)
    const availability = judgeAvailability({ history, faults, startedMs, endedMs }, this.#options)
    const context = {
      // A watch does not know when the user's faults begin and end.
      faults: nemeses === 'watch' ? [{ fromMs: startedMs, toMs: Infinity }] : faults.map(windowOf),
      lagMsMax: LAG_MS_MAX,
      inSyncMin,
      unread: workload.unread,
    }
    const results = [
      ...runCheckers(historyCheckers, history, context),
      ...audits,
      resultOf('K-AVAIL', [...availability.violations, ...this.#outages]),
      ...(this.#cluster.isManaged
        ? [resultOf('K-CLEAN', [...this.#series.unexpectedExits, ...this.#cluster.problems()])]
        : []),
    ]
    const { errors } = workload.context
    return {
      seed,
      startedMs,
      endedMs,
      history,
      faults,
      stalls: availability.stalls,
      results,
      obstacles: this.#obstacles,
      isReadBack: workload.unread.size === 0,
      errors,
    }
  }

  /** Waits until all partitions of the crashed group members are owned by live members. */
  #untilOwned(): Promise<readonly string[]> {
    const { memberExpiryMs, heartbeatMs } = this.#workload.context.profile
    const { nemeses, signal } = this.#options
    const sinceMs = performance.now()
    return untilNone(() => this.#workload.unowned(sinceMs).map((name) => `${name} has no owner after the last fault`), {
      withinMs: memberExpiryMs + 4 * heartbeatMs + REBALANCE_MS_MAX,
      signal: nemeses === 'watch' ? undefined : signal,
    })
  }

  /** An outage that has just begun must not pass because the run ends before its limit. */
  async #untilWritten(): Promise<void> {
    const { gapMsMax: withinMs, nemeses, signal } = this.#options
    const sinceMs = performance.now()
    if (nemeses !== 'watch') await untilNone(() => this.#workload.unwritten(sinceMs), { withinMs, signal })
  }

  /** Adds its findings as it proceeds, so that they survive a later failure. */
  async #readBack(transfers: Transfers, audits: CheckResult[], stalls: string[]): Promise<void> {
    const { audit, log, recoveryMsMax } = this.#options
    const workload = this.#workload
    await Promise.all([workload.stop(), transfers.stop()])
    const ends = await workload.offsets('LATEST')
    stalls.push(...(await workload.readEverything(ends)))
    for (const result of await transfers.judge()) {
      // A node that is still down explains a timeout.
      if (result.checker === 'K-TXN-READ-BLOCK' && stalls === this.#obstacles) stalls.push(...result.messages)
      else audits.push(result)
    }
    log(transfers.describe())
    if (audit === undefined) return
    // Reading detects corruption. Wait until affected replicas are re-replicated before comparing them.
    stalls.push(...(await untilNone(() => workload.outOfSync(), { withinMs: recoveryMsMax })))
    await workload.view.stop()
    audits.push(...(await audit(workload.view, ends)))
  }

  async #cleanUp(): Promise<void> {
    const { topic, log } = this.#options
    log(`Removing the topics and groups ${topic}*`)
    const failures = await removeResources(this.#workload.context.access.admin, topic, CLEAN_UP_MS_MAX)
    await this.#workload.removeSettings().catch((error: unknown) => failures.push(errorText(error)))
    if (failures.length > 0)
      log(`Warning: the clean-up failed (${failures[0]}). Delete the topics and groups ${topic}* yourself`)
  }
}

function randomOf(seed: number): () => number {
  const random = seededRandom(seed)
  return () => random.unit()
}
