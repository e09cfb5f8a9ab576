/** A run with the link profile: two linked clusters, the faults of both, and an operator who moves between them. */
import { alterConfigs } from '@kavka/client'
import { tierOf } from '@kavka/controller'
import { seededRandom } from '@kavka/kernel'
import type { Logger, Random } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import { PointChecks } from '../backup/point-checks.ts'
import { Cluster } from '../cluster.ts'
import type { Plan, PlannedFault } from '../faults/fault-plan.ts'
import { unhealthy } from '../invariants/cluster-health.ts'
import { startStoreFaults } from '../tiering/store-faults.ts'
import type { World } from '../world/world.ts'
import { blockRoutes, joinNetworks, routesBetween, SECOND_CLUSTER } from './cluster-pair.ts'
import { judgeIdleGroup, runIdleGroup } from './idle-group.ts'
import { LinkGroup } from './link-group.ts'
import { LinkHistory } from './link-history.ts'
import { COMPACTED_TOPIC, LINKED_TOPICS } from './link-load.ts'
import { LinkOperator } from './link-operator.ts'
import { judgeBatches } from './link-reader.ts'
import { LinkWriter } from './link-writer.ts'
import { eventually, judgeCopies, judgeOwed, judgeReplicas, untilQuiet } from './settled-checks.ts'
import { Site } from './site.ts'
import {
  createTopic,
  electAcrossCutover,
  electStale,
  electUnclean,
  grow,
  isolate,
  moveCompacted,
  recreate,
  trim,
} from './source-steps.ts'
import { watchLinks } from './stop-checks.ts'

/** Long enough for a tombstone to be written, compacted and removed. */
const LONG_PAUSE_MS = 12_000
const RUN_MS_MAX = 1_800_000
/** One producer in each cluster has this ID. */
const SHARED_PRODUCER_ID = 777_777
const SOURCE_STEPS = {
  'source-trim': trim,
  'source-grow': grow,
  'source-recreate': recreate,
  'source-unclean': electUnclean,
  'source-isolate': isolate,
}

export class LinkRun {
  readonly #world: World
  readonly #random: Random
  readonly #history = new LinkHistory()
  readonly #sites: readonly [original: Site, standby: Site]
  readonly #groups: ReadonlyMap<Site, readonly LinkGroup[]>
  readonly #operator: LinkOperator
  /** The link is created, cut over and reversed in this order, while the faults continue. */
  #steps: Promise<unknown> = Promise.resolve()
  /** The other steps overlap with those, but only one of each kind runs at a time. */
  readonly #running = new Map<string, Promise<unknown>>()
  #healBucket = (): void => {}
  stepsTaken = 0

  constructor(first: Cluster, logger: Logger | undefined) {
    const { world, swarm } = first
    const options = { ...SECOND_CLUSTER, ...(logger && { logger: logger.child({ cluster: 'standby' }) }) }
    const second = new Cluster({ ...options, swarm: { ...swarm, ...swarm.link!.standby } }, world)
    const [original, standby] = [new Site('original', first, this.#history), new Site('standby', second, this.#history)]
    joinNetworks(first, second)
    watchLinks(standby, original)
    watchLinks(original, standby)
    new PointChecks(second).onPublished = ({ logs }) => {
      for (const log of logs) if (LINKED_TOPICS.includes(log.topic)) judgeBatches(standby, log, log.batches)
    }
    // These time limits assume that the fault injector knows of every disturbance.
    world.applies = (predicate) => predicate !== 'L4 SilentHostIsFenced' && predicate !== 'L5 WritesPassSickNode'
    this.#world = world
    this.#random = world.random('link run')
    this.#sites = [original, standby]
    const types = swarm.link!.hasShareGroup ? (['consumer', 'share'] as const) : (['consumer'] as const)
    this.#groups = new Map(this.#sites.map((site) => [site, types.map((type) => new LinkGroup(site, type))]))
    this.#operator = new LinkOperator(original, standby)
  }

  get acknowledged(): number {
    return this.#history.acknowledged
  }

  async play(plan: Plan): Promise<void> {
    let isOver = false
    void this.#play(plan).then(
      () => (isOver = true),
      (error: unknown) => this.#world.fail(error, 'the link run'),
    )
    this.#world.judge('L1 ClusterHeals', await this.#world.run(() => isOver, RUN_MS_MAX), {
      problem: 'the run never ended',
    })
  }

  async #play(plan: Plan): Promise<void> {
    const [original, standby] = this.#sites
    for (const { cluster } of this.#sites) for (const id of cluster.nodeIds) cluster.processes.start(id)
    for (const site of this.#sites) await eventually(site, 'L1 ClusterComesUp', () => unhealthy(site.cluster))
    for (const name of original.cluster.swarm.link!.topics) await createTopic(original, name)
    for (const [site, groups] of this.#groups) {
      void new LinkWriter(site, 'idempotent').runIdempotent(null)
      void new LinkWriter(site, 'colliding').runIdempotent(SHARED_PRODUCER_ID)
      void new LinkWriter(site, 'transactional').runTransactional()
      for (const group of groups) void group.run()
      if (site.cluster.swarm.link!.hasAcls) void site.access.run()
    }
    void runIdleGroup(original)
    if (standby.cluster.swarm.tiering !== null) void keepTiered(standby)
    this.#resumeFaults()
    this.#enqueue(() => original.sleep(4_000 * this.#random.unit()).then(() => this.#operator.create()))
    for (const [index, step] of plan.entries()) {
      await original.sleep(step.atMs - (plan[index - 1]?.atMs ?? 0))
      this.stepsTaken++
      if (step.kind === 'settle') await this.#settle().then(() => this.#resumeFaults())
      else this.#take(step)
    }
    await this.#settle()
  }

  #take(step: Plan[number]): void {
    const { kind, dice, durationMs } = step
    const operator = this.#operator
    const random = seededRandom(dice[0]! * 2 ** 32)
    switch (kind) {
      case 'link-cut':
      case 'link-clog':
      case 'link-reset':
        return this.#disturbRoutes(step, random)
      case 'link-pause':
        return this.#begin(kind, () => operator.pause(dice[1]! < 0.4 ? LONG_PAUSE_MS : durationMs))
      case 'source-trim':
      case 'source-grow':
      case 'source-recreate':
      case 'source-unclean':
      case 'source-isolate':
        return this.#begin(kind, () =>
          SOURCE_STEPS[kind](operator.state === 'ended' ? operator.target : operator.source, random),
        )
      case 'standby-move':
        return this.#begin(kind, () => moveCompacted(operator.target))
      case 'standby-unclean':
        return this.#begin(kind, () => electStale(operator.target, random))
      case 'resolve':
        return this.#begin(kind, () => operator.resolve(random))
      case 'promote':
      case 'failover': {
        const cutOver = (): Promise<void> => operator[kind](random)
        return this.#enqueue(async () => {
          await (dice[1]! < 0.7 ? electAcrossCutover(operator.target, random, cutOver) : cutOver())
          this.#idle(dice[2]! < 0.2 ? this.#sites : dice[2]! < 0.4 ? [operator.target] : [])
        })
      }
      case 'reverse':
        return this.#enqueue(async () => {
          if (dice[1]! < 0.7) await moveCompacted(operator.source)
          await operator[kind]()
          if (dice[2]! < 0.5) await moveCompacted(operator.target)
        })
      default: {
        const { name, injector } = this.#sites[dice[4]! < 0.5 ? 0 : 1]
        this.#world.note(`next fault in the ${name} cluster`)
        injector.schedule([{ ...step, atMs: 0 } as PlannedFault])
      }
    }
  }

  /** New records would hide some faults, because they replace lost keys and give each log the latest leader epoch. */
  #idle(sites: readonly Site[]): void {
    for (const { writeStops } of this.#sites) writeStops.delete('idle')
    for (const { writeStops } of sites) writeStops.add('idle')
  }

  #begin(kind: string, step: () => Promise<unknown>): void {
    if (!this.#running.has(kind))
      this.#running.set(
        kind,
        step().then(() => this.#running.delete(kind)),
      )
  }

  #enqueue(step: () => Promise<unknown>): void {
    this.#steps = this.#steps.then(step)
  }

  #disturbRoutes({ kind, durationMs }: Plan[number], random: Random): void {
    const { source, target } = this.#operator
    const isTotal = random.below(2) === 0
    const routes = routesBetween(source.cluster, target.cluster).filter(() => isTotal || random.below(3) === 0)
    this.#world.note(`fault ${kind} ${isTotal ? 'all' : routes.join(' ')}`)
    if (kind === 'link-reset') return routes.forEach(([from, to]) => source.cluster.network.reset(from, to))
    this.#world.scheduler.after(
      2 * durationMs,
      blockRoutes(source.cluster, routes, kind === 'link-cut' ? 'cut' : 'clogged'),
    )
  }

  #resumeFaults(): void {
    for (const { cluster, writeStops } of this.#sites) {
      cluster.isHealing = false
      cluster.network.isFaulty = true
      writeStops.delete('settle')
      if (cluster.swarm.tiering !== null) this.#healBucket = startStoreFaults(cluster.swarm.tiering, this.#world)
    }
  }

  async #settle(): Promise<void> {
    this.#world.note('healing')
    this.#healBucket()
    for (const { injector } of this.#sites) injector.heal([])
    await Promise.all([this.#steps, ...this.#running.values()])
    for (const { writeStops } of this.#sites) writeStops.add('settle')
    await Promise.all(this.#sites.map(untilQuiet))
    await this.#operator.resume()
    if (this.#operator.isLinked) await this.#judgeLink()
    await Promise.all(this.#sites.flatMap((site) => site.partitions.map((id) => judgeIdleGroup(site, id))))
    for (const [site, groups] of this.#groups) {
      await Promise.all(
        site.partitions.flatMap((id) => [judgeOwed(site, id), ...groups.map((group) => group.visit(id, false))]),
      )
      await untilQuiet(site)
      for (const id of site.partitions) judgeReplicas(site, id)
      site.cluster.replication.atQuiescence()
    }
  }

  async #judgeLink(): Promise<void> {
    const { source, target } = this.#operator
    let pairs = await judgeCopies(target, source)
    if (await this.#operator.resolve(this.#random)) pairs = await judgeCopies(target, source)
    // A source that lacks a copied topic deletes nothing.
    const copies =
      target.linkedTopics.length > 0 ? target.linkedTopics : [...target.cluster.image.links.topics.values()]
    const isIntact = copies.every(({ sourceTopicId }) => source.cluster.image.topics.byId.has(sourceTopicId))
    await eventually(target, 'X9 AccessArrives', target.access.expectChangesOf(source.access, isIntact))
    const verdicts = await this.#operator.verify()
    for (const [copy, origin] of pairs) {
      const { lineage } = this.#history.of(copy)
      const found = verdicts.find(({ topic, partition }) => topic === copy.topic && partition === copy.partition)
      // Retention and DeleteRecords also run in the former primary, until the reversal.
      const wasTrimmed = found?.message?.startsWith('This cluster has deleted') === true
      // `judgeCopies` has compared the records. This check only detects false alarms of the command.
      const exemption = lineage.differenceExemption(found?.message ?? '', copy.topic === COMPACTED_TOPIC)
      const holds = found?.verdict !== 'different' || wasTrimmed || this.#world.exempts(exemption)
      this.#world.judge('X2 CopyEqualsSource', holds, { verify: found })
      const followed = this.#groups.get(source)!.slice(0, this.#operator.hasMovedShareGroup ? 1 : undefined)
      for (const [index, group] of followed.entries())
        await eventually(target, 'X6 OffsetArrives', async () => {
          const theirs = await group.committed(origin)
          const ours = await this.#groups.get(target)![index]!.committed(copy)
          return ours !== null &&
            theirs !== null &&
            (ours >= theirs || this.#world.exempts(lineage.exemptionAt(theirs - 1)))
            ? null
            : `group ${index} in ${copy.topic}-${copy.partition}: ${ours} of ${theirs}`
        })
    }
  }
}

async function keepTiered(site: Site): Promise<void> {
  for (; ; await site.sleep(3_000)) {
    const name = site.partitions.find(
      ({ topic, topicId }) => topic !== COMPACTED_TOPIC && tierOf(site.cluster.image, topicId) === null,
    )?.topic
    if (name === undefined) continue
    await site.commands.withClient(`tier ${name}`, (client) =>
      alterConfigs(client, { type: ConfigResourceType.TOPIC, name }, [['remote.storage.enable', 'true']]),
    )
  }
}
