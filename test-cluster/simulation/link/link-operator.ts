/** The operator of the link. A command can fail or time out, so the committed metadata tells what it has done. */
import { BrokerError } from '@kavka/client'
import { choicesOf } from '@kavka/controller'
import type { Random } from '@kavka/kernel'
import { alterLink } from '@kavka/operations'
import { uuidFromBytes } from '@kavka/protocol'
import type { AlterLinkRequest, LinkResults } from '@kavka/protocol'
import { pickFrom } from '../operator/operator-load.ts'
import { propertiesFor } from './cluster-pair.ts'
import { SHARE_GROUP } from './group-members.ts'
import { LINKED_TOPICS } from './link-load.ts'
import { eventually } from './settled-checks.ts'
import type { Site } from './site.ts'

const PROMOTIONS_MAX = 3
/** A topic was created, deleted, enlarged or stopped around the failover, or its diverged records are in a tier. */
const IRREVERSIBLE =
  /promoted or failed-over copy|Add the missing ones|more partitions since|does not have it|uploaded|stopped or being copied/
/** A running producer keeps opening transactions on the read-only topics, so each repetition can abort one. */
const ABORTED = /aborts the open transactions/
/** The deletions wait while the source lacks a linked topic. X9 checks them. */
const REVOKED = /^The link deletes \d+/
/** X2 checks that a difference has a cause. */
const DIFFERENT = /^These topics failed a verification/
const UNCHECKED = /^These followers in the source are out of sync/
const IDLE = /^These groups may have been idle during an unclean election in this cluster/
const FENCED = /^These brokers are fenced/
const LIKE_A_DRILL = /^This cluster has failed over from the source/
const REPEATED = /^From an earlier attempt/
const MOVED_SHARE_GROUP = new RegExp(`may keep their own offsets and settings: [^.]*${SHARE_GROUP}`)
/** The consumers of the workload keep running in the source, and move at any time. */
const GROUP_FINDINGS = ['group-active', 'group-offsets']
const WAIT_MS = 6_000

export class LinkOperator {
  /** The direction of the latest link. */
  source: Site
  target: Site
  /** The latest reversal has warned that the share group had members, so the group keeps its own offsets. */
  hasMovedShareGroup = false
  #name = 'link-0'
  #reversals = 0
  /** A promotion without a response can still take effect, and then owes only the changes of access before it. */
  #unansweredPromotion: (() => string | undefined) | null = null
  /** The topics that the latest reversal has skipped. The next one can be refused, because it would end a drill. */
  #skippedTopics: readonly string[] = []
  #error = ''

  constructor(source: Site, target: Site) {
    this.source = source
    this.target = target
    target.isStandby = true
  }

  get #link() {
    return [...this.target.cluster.image.links.byId.values()].find(({ name }) => name === this.#name)
  }

  get state(): string | undefined {
    return this.#link?.state
  }

  get isLinked(): boolean {
    return this.state === 'active' || this.state === 'paused'
  }

  create(): Promise<void> {
    return this.#insist(
      () => this.isLinked,
      () => this.#run('create', this.#scope()),
    )
  }

  async pause(durationMs: number): Promise<void> {
    if (!this.isLinked) return
    await this.#run('pause')
    await this.target.sleep(durationMs)
    await this.resume()
  }

  resume(): Promise<void> {
    return this.#insist(
      () => this.state !== 'paused',
      () => this.#run('resume'),
    )
  }

  /** Returns false if no partition is stopped. */
  async resolve(random: Random): Promise<boolean> {
    const { cluster, linkedTopics } = this.target
    const stops = linkedTopics.flatMap(({ name, partitions }) => {
      // An accepted difference would excuse the copy from X2.
      const choices = [...partitions.values()]
        .flatMap((record) => choicesOf(cluster.image, record))
        .filter((choice) => choice !== 'accept')
      return choices.length === 0
        ? []
        : [{ topics: [name], choice: pickFrom(random, [choices[0]!, choices[0]!, ...choices]) }]
    })
    for (const fields of stops) await this.#run('resolve', fields)
    return stops.length > 0
  }

  /** Sometimes the producers still run at the first attempt. The operator fails over if every attempt is refused. */
  async promote(random: Random): Promise<void> {
    const { source } = this
    for (let attempt = 0; attempt < PROMOTIONS_MAX && this.isLinked; attempt++) {
      if (attempt > 0 || random.below(4) > 0) source.writeStops.add('promote')
      await this.resolve(random)
      await this.#promoteOnce(attempt === 0 ? [] : GROUP_FINDINGS)
      if (this.isLinked) await source.sleep(2_000)
    }
    await this.failover()
    source.writeStops.delete('promote')
  }

  async failover(): Promise<void> {
    await this.#insist(
      () => !this.isLinked,
      () => this.#run('failover', { timeoutMs: WAIT_MS }),
    )
    this.target.isStandby = false
  }

  async reverse(): Promise<void> {
    if (this.state !== 'ended') return
    ;[this.source, this.target] = [this.target, this.source]
    this.#name = `link-${++this.#reversals}`
    this.#unansweredPromotion = null
    this.target.isStandby = true
    this.hasMovedShareGroup = false
    const skippedBefore = this.#skippedTopics
    let kept: readonly string[] = []
    let isDone = false
    await this.#insist(
      () => isDone,
      async () => {
        // An attempt that has timed out can create the link after a later one has chosen another pattern.
        const excludePattern = this.#link?.excludePattern ?? [...this.#absentTopics(), ...kept].join('|')
        // The producers keep running, which only the quiet period would refuse.
        const result = await this.#run('reverse', { ...this.#scope(), excludePattern, quietMs: 0 })
        this.#error = result?.warnings.join() ?? this.#error
        if (result === null && LIKE_A_DRILL.test(this.#error)) kept = skippedBefore
        this.#skippedTopics = result?.skippedTopics ?? this.#skippedTopics
        this.hasMovedShareGroup ||= result?.warnings.some((text) => MOVED_SHARE_GROUP.test(text)) ?? false
        isDone = (result?.warnings ?? [this.#error]).every((text) =>
          [IRREVERSIBLE, ABORTED, REVOKED, DIFFERENT, REPEATED, UNCHECKED, IDLE, FENCED].some((one) => one.test(text)),
        )
      },
    )
    if (this.isLinked) this.target.cluster.world.probes.hit('link: reversed')
  }

  async verify(): Promise<LinkResults['verify']['partitions']> {
    return (await this.#run('verify'))?.partitions ?? []
  }

  /** X4: a promoted topic owes every record that its source owed when the command began. */
  async #promoteOnce(accepted: string[]): Promise<void> {
    const { history, cluster } = this.target
    const debts = this.source.partitions.map((id) => {
      const { owed, rewinds } = history.of(id)
      return { id, records: [...owed.values()].filter(({ epoch }) => epoch >= (rewinds.at(-1)?.epoch ?? 0)) }
    })
    const missedChange = this.#unansweredPromotion ?? this.target.access.expectChangesOf(this.source.access)
    const result = await this.#run('promote', { timeoutMs: WAIT_MS, accepted })
    this.#unansweredPromotion = result === null ? missedChange : null
    if (result === null || result.obstacles.length > 0) return
    if (result.partitions.some(({ isWritable, missingRecords }) => !isWritable || (missingRecords ?? 0) > 0)) return
    cluster.world.probes.hit(this.#reversals === 0 ? 'link: promoted' : 'link: promoted back')
    cluster.world.judge('X9 AccessArrives', missedChange() === undefined, { afterPromotion: missedChange() })
    for (const { id, records } of debts) {
      const topic = cluster.image.topics.byName.get(id.topic)
      // A repeated attempt does not list a promoted topic that has been deleted since.
      const wasPromoted =
        result.partitions.some((one) => one.topic === id.topic) ||
        [...cluster.image.links.topics.values()].some(
          (one) => one.sourceTopicId === id.topicId && one.state === 'promoted',
        )
      if (topic === undefined && (wasPromoted || this.source.cluster.metadata.isGone(id.topicId))) continue
      // A topic that was created again after a failover has an unrelated local namesake.
      if (topic !== undefined && cluster.image.links.topics.get(topic.id)?.sourceTopicId !== id.topicId) continue
      const epoch = topic?.partitions[id.partition]?.leaderEpoch
      cluster.world.judge('X4 PromotionLosesNothing', epoch !== undefined || records.length === 0, { absent: id })
      if (epoch === undefined) continue
      for (const record of records) history.owe({ ...id, topicId: topic!.id }, { ...record, epoch, cause: 'promoted' })
    }
  }

  #absentTopics(): string[] {
    const [theirs, ours] = [this.source, this.target].map(({ cluster }) => cluster.image.topics.byName)
    return LINKED_TOPICS.filter((name) => ours!.has(name) && !theirs!.has(name))
  }

  #scope(): Partial<AlterLinkRequest> {
    const { replicationFactor, link } = this.target.cluster.swarm
    const properties = propertiesFor(this.source.cluster)
    return { properties, topicPattern: LINKED_TOPICS.join('|'), replicationFactor, throttle: link!.throttle }
  }

  /** Repeats a command. The time limit starts when the faults end. */
  async #insist(isDone: () => boolean, attempt: () => Promise<unknown>): Promise<void> {
    const problem = async (): Promise<string | null> => {
      if (!isDone()) await attempt()
      if (isDone()) return null
      await this.target.sleep(1_000)
      return this.#error
    }
    while (!this.target.cluster.isHealing) if ((await problem()) === null) return
    await eventually(this.target, 'X8 CommandCompletes', problem)
  }

  #run<Action extends keyof LinkResults>(action: Action, fields: Partial<AlterLinkRequest> = {}) {
    const { commands, client, name } = this.target
    const commandId = uuidFromBytes(Buffer.from(client.random.bytes(16)))
    this.#error = `${action} has no effect`
    return commands.withClient([name, 'link', action, fields.choice, fields.topics].join(' '), (kafka) =>
      alterLink(kafka, action, { commandId, name: this.#name, ...fields }).catch((error: unknown) => {
        if (error instanceof BrokerError) this.#error = error.message
        throw error
      }),
    )
  }
}
