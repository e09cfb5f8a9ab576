/** Takes the steps of a sequence one at a time, and checks that the copy never differs from its source unreported. */
import assert from 'node:assert/strict'
import { deleteRecords, deleteTopics } from '@kavka/client'
import { liveRecords } from '../../backup/record-history.ts'
import type { PlainRecord } from '../../backup/record-history.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'
import { PARTITION, ReplicaPair, REPLICAS, TOPIC } from './replica-pair.ts'
import { SequenceGroup, textOf } from './sequence-group.ts'
import { SequenceWriter } from './sequence-writer.ts'
import { formatSteps } from './steps.ts'
import type { Step } from './steps.ts'

const CLUSTER = { nodeCount: 3, properties: { 'log.cleaner.backoff.ms': '500' } }
const WAITS_MS = [200, 1_200, 1_200, 3_000, 6_000]
const COMPACT = {
  'cleanup.policy': 'compact,delete',
  'min.compaction.lag.ms': '0',
  'min.cleanable.dirty.ratio': '0.01',
}
const POLICIES = [COMPACT, { 'cleanup.policy': 'delete' }, { 'min.compaction.lag.ms': '86400000' }]
const THROTTLES = [0, 1, 1_000]
const COMPACTION_MS = 1_200
const ATTEMPTS_MAX = 5

class Side extends ReplicaPair {
  readonly name: string
  readonly writer: SequenceWriter
  /** It reads only from this cluster. */
  readonly group: SequenceGroup
  /** The number of unclean elections while the partition was writable. */
  lossCount = 0

  constructor(cluster: LinkedCluster, name: string) {
    super(cluster)
    this.name = name
    this.writer = new SequenceWriter(cluster, name)
    this.group = new SequenceGroup(`${name}-group`)
  }
}

/** `trace` gets the state of both clusters after each step. */
export function playSequence(steps: readonly Step[], trace?: (line: string) => void): Promise<void> {
  return withTwoClusters({ source: CLUSTER, target: CLUSTER }, async (east, west) => {
    await east.createTopic(TOPIC, {}, REPLICAS)
    await new SequenceRun(new Side(east, 'east'), new Side(west, 'west'), trace).play(steps)
  })
}

class SequenceRun {
  /** A cutover swaps the two. The standby is writable until it is linked. */
  #primary: Side
  #standby: Side
  /** It reads from the primary. */
  readonly #group = new SequenceGroup('moving-group')
  readonly #trace: ((line: string) => void) | undefined
  #isLinked = false
  #isPaused = false
  #throttle = 0
  #reconnect: (() => void) | null = null
  #wasCompacted = false
  #isOver = false
  #differenceCount = 0

  constructor(primary: Side, standby: Side, trace: ((line: string) => void) | undefined) {
    this.#primary = primary
    this.#standby = standby
    this.#trace = trace
  }

  async play(steps: readonly Step[]): Promise<void> {
    // The standby's other replica must have the same records.
    const end = ['link', 'compare', 'start-follower', 'elect', 'compare'] as const
    for (const step of [...steps, ...end.map((kind) => ({ kind, choice: 1 }))]) {
      this.#trace?.(formatSteps([step]))
      await this.#take(step)
      if (this.#isOver) return
      for (const side of [this.#primary, this.#standby]) {
        await side.untilServing()
        if (side.exists) this.#trace?.(`    ${side.name}: ${side.describe()}`)
      }
    }
  }

  async #take({ kind, choice }: Step): Promise<unknown> {
    const primary = this.#primary
    const side = choice % 2 === 1 && this.#standby.exists ? this.#standby : primary
    const writable = this.#isLinked ? primary : side
    switch (kind) {
      case 'write':
        return writable.writer.write(choice)
      case 'transaction':
        return writable.writer.transact(choice)
      case 'wait':
        return primary.cluster.sleep(WAITS_MS[choice % WAITS_MS.length]!)
      case 'policy':
        return this.#setPolicy(writable, choice)
      case 'compact':
        await this.#setPolicy(writable, 0)
        await writable.writer.write(5 * choice + 4)
        await primary.cluster.sleep(COMPACTION_MS)
        return this.#setPolicy(writable, choice >> 1)
      case 'expire-tombstones':
        return primary.cluster.configure(TOPIC, { 'delete.retention.ms': '3000' })
      case 'trim':
        await deleteRecords(writable.cluster.kafka, [
          { ...PARTITION, beforeOffset: Math.min(choice >> 2, writable.view!.highWatermark) },
        ])
        return primary.cluster.sleep(1_000)
      case 'tier':
        return side.tier()
      case 'read':
        if (side === primary) await this.#group.read(side, this.#wasCompacted)
        return side.group.read(
          side,
          this.#wasCompacted,
          side !== writable && side.view!.highWatermark < primary.view!.highWatermark,
        )
      case 'stop-follower':
        return side.place().then(() => side.stopFollower())
      case 'start-follower':
        return side.cluster.heal()
      case 'replace-follower':
        return side.place().then(() => side.replaceFollower())
      case 'restart':
        return side.place().then(() => side.restartLeader())
      case 'elect':
        return this.#elect(side, side === writable)
      case 'throttle':
        return this.#setThrottle(THROTTLES[choice % THROTTLES.length]!)
      case 'link':
        return this.#isLinked || this.#link()
      default:
        return this.#isLinked && this.#operate(kind)
    }
  }

  async #operate(kind: 'pause' | 'disconnect' | 'resolve' | 'promote' | 'failover' | 'compare'): Promise<unknown> {
    switch (kind) {
      case 'pause':
        this.#isPaused = !this.#isPaused
        return this.#standby.cluster.link(this.#isPaused ? 'pause' : 'resume')
      case 'disconnect':
        if (this.#reconnect !== null) return this.#connect()
        return (this.#reconnect = this.#standby.cluster.disconnect(this.#primary.cluster))
      case 'resolve':
        return this.#resolve()
      case 'compare':
        return this.#compare()
      default:
        return this.#cutOver(kind)
    }
  }

  async #setPolicy({ cluster, isTiered }: Side, choice: number): Promise<void> {
    if (isTiered) return
    const policy = POLICIES[choice % POLICIES.length]!
    this.#wasCompacted ||= policy === COMPACT
    await cluster.configure(TOPIC, policy)
    await cluster.sleep(100)
  }

  async #elect(side: Side, isWritable: boolean): Promise<void> {
    await side.place()
    if (!(await side.elect())) return
    if (isWritable) side.lossCount++
    // The standby's replica can have records from before an earlier loss, or its source can lose the same ones.
    if (this.#primary.lossCount + this.#standby.lossCount > 0) side.group.excuse()
    if (side === this.#primary) this.#group.excuse()
  }

  async #setThrottle(throttle: number): Promise<void> {
    if (this.#isLinked && throttle !== this.#throttle) await this.#standby.cluster.link('set', { throttle })
    this.#throttle = throttle
  }

  async #connect(): Promise<void> {
    this.#reconnect?.()
    this.#reconnect = null
    if (this.#isPaused) await this.#operate('pause')
  }

  async #link(): Promise<void> {
    const { cluster, exists } = this.#standby
    const fields = { from: this.#primary.cluster, throttle: this.#throttle, replicationFactor: 2 }
    if (cluster.hosts.image.links.byId.size > 0) await cluster.link('delete')
    if (exists) {
      // A topic that only this cluster compacts cannot be reversed.
      if (!this.#primary.view!.log.cleaner.isCompacted) await cluster.configure(TOPIC, POLICIES[1]!)
      await repeated(cluster, async () => {
        const reverse = async () => (await cluster.link('reverse', { ...fields, quietMs: 0 })).warnings
        let warnings = await reverse()
        if (warnings[0]?.includes('Set the intended values in both clusters') === true) {
          const { minCompactionLagMs } = this.#primary.view!.log.config
          await cluster.configure(TOPIC, { ...COMPACT, 'min.compaction.lag.ms': String(minCompactionLagMs) })
          warnings = await reverse()
        }
        this.#note(warnings)
        if (warnings[0]?.includes('Then delete the topic here') === true) await deleteTopics(cluster.kafka, [TOPIC])
        else assert(this.#standby.isLinked, `The reversal fails: ${warnings[0]}`)
      })
      this.#standby.writer.restart()
    } else await repeated(cluster, () => cluster.link('create', fields))
    await cluster.until(() => this.#standby.isLinked)
    this.#isLinked = true
  }

  async #cutOver(kind: 'promote' | 'failover'): Promise<void> {
    const { cluster } = this.#standby
    if (kind === 'promote') await this.#connect().then(() => this.#primary.writer.endTransaction(true))
    const fields = { timeoutMs: 6_000, accepted: ['group-offsets'] }
    const { obstacles, warnings } = await repeated(cluster, () => cluster.link(kind, fields))
    this.#trace?.(`    ${obstacles.join('; ')}`)
    if (obstacles.length > 0) return
    this.#note(warnings)
    if (kind === 'promote') await this.#judge('A promotion loses records')
    this.#isLinked = this.#isPaused = false
    await this.#connect()
    ;[this.#primary, this.#standby] = [this.#standby, this.#primary]
  }

  /** Takes the usual choice. Returns false if the partition has not stopped. */
  async #resolve(): Promise<boolean> {
    const { cluster } = this.#standby
    const stop = (await cluster.partitionStatus(TOPIC))?.stop
    if (stop == null) return false
    this.#trace?.(`    ${stop.choices[0]}: ${stop.message}`)
    await this.#connect()
    const resolve = () =>
      cluster.link('resolve', { choice: stop.choices[0]! }).catch((error: Error) => {
        if (error.message.endsWith('Choose recopy')) return cluster.link('resolve', { choice: 'recopy' })
        throw error
      })
    this.#note((await repeated(cluster, resolve)).warnings)
    await cluster.until(() => this.#standby.exists)
    return true
  }

  #note(all: readonly string[]): void {
    for (const text of all) this.#trace?.(`    ${text}`)
    // These groups read from the start if they have no offset.
    const warnings = all.filter((text) => !text.includes('Without them, a group applies auto.offset.reset'))
    for (const group of [this.#group, this.#primary.group, this.#standby.group])
      if (
        warnings.some((text) => (text.includes(group.id) && text.includes('skip')) || text.includes('need every key'))
      )
        group.excuse()
  }

  async #compare(): Promise<void> {
    const standby = this.#standby
    await this.#connect()
    await this.#setThrottle(0)
    for (let resolutions = 0; ; resolutions++) {
      await this.#untilCurrent()
      if (!(await this.#resolve())) break
      if (resolutions < ATTEMPTS_MAX) continue
      // Several unclean elections can leave a batch that overlaps the uploaded offsets.
      assert(this.#primary.isTiered && this.#primary.lossCount > 1, 'The partition keeps stopping')
      this.#isOver = true
      return
    }
    await this.#judge('The copy differs')
    if (this.#isOver) return
    await standby.group.read(standby, this.#wasCompacted)
    const { message } = (await standby.cluster.link('verify')).partitions[0]!
    assert(message?.includes('on broker') !== true, `The verification of a follower fails: ${message}`)
    if (standby.linkedTopic!.partitions.get(0)!.state !== 'stopped') return
    // Each cluster can have compacted other records before compaction was turned off.
    assert(this.#wasCompacted, `The verification finds a false difference: ${message}`)
    await this.#resolveDifference(this.#differenceCount++ % 2 === 0 ? 'accept' : 'recopy')
  }

  async #resolveDifference(choice: 'accept' | 'recopy'): Promise<void> {
    const { cluster } = this.#standby
    const { obstacles } = await repeated(cluster, () => cluster.link('promote'))
    assert(obstacles.length > 0, 'A promotion ignores a failed verification')
    this.#trace?.(`    ${choice}: ${obstacles[0]}`)
    this.#note((await repeated(cluster, () => cluster.link('resolve', { choice, topics: [TOPIC] }))).warnings)
    await cluster.until(() => this.#standby.exists)
  }

  /** Waits until the status shows a stop, or a later fetch without lag. */
  async #untilCurrent(): Promise<void> {
    const { cluster } = this.#standby
    const startedMs = cluster.world.nowMs
    for (;;) {
      await cluster.sleep(500)
      const { stop, progress } = (await cluster.partitionStatus(TOPIC)) ?? {}
      const elapsedMs = cluster.world.nowMs - startedMs
      const isFresh = (progress?.lastFetchAgeMs ?? Infinity) < elapsedMs
      if (stop != null || (isFresh && progress?.lagRecords === 0 && progress.problem === null)) return
      assert(elapsedMs < 8 * SYNC_MS, `The copy does not catch up: ${JSON.stringify(progress)}`)
    }
  }

  /** Compaction can hide an unclean election from the leader epochs. The verification must then stop the copy. */
  async #judge(title: string): Promise<void> {
    const difference = await this.#difference()
    if (difference === null) return
    assert(this.#wasCompacted && this.#primary.lossCount > 0, `${title}: ${difference}`)
    this.#isOver = true
    if (!this.#standby.isLinked) return
    const { partitions } = await this.#standby.cluster.link('verify')
    assert(partitions[0]!.verdict === 'different', `The verification misses a difference: ${difference}`)
    await this.#resolveDifference('recopy')
  }

  async #difference(): Promise<string | null> {
    const sides = [this.#standby, this.#primary]
    const startOffset = Math.max(...sides.map((side) => side.startOffset))
    // A hanging transaction can have lost its records to DeleteRecords before the copy.
    const isStable = ({ offset }: PlainRecord): boolean => offset < this.#primary.view!.log.lastStableOffset
    const [ours, theirs] = await Promise.all(
      sides.map(async ({ cluster }) => {
        const { records, highWatermark } = await cluster.restorer.read(PARTITION, startOffset)
        return [
          ...(this.#wasCompacted ? liveRecords(records.filter(isStable)) : records.filter(isStable)).map(textOf),
          `end ${highWatermark}`,
        ]
      }),
    )
    const [lacking, extra] = [
      theirs!.filter((one) => !ours!.includes(one)),
      ours!.filter((one) => !theirs!.includes(one)),
    ]
    return lacking.length + extra.length === 0 ? null : `it lacks [${lacking.join(', ')}] and has [${extra.join(', ')}]`
  }
}

/** A command can meet a leader change or a broker that is down, and then asks the operator to repeat it. */
async function repeated<Result>(cluster: LinkedCluster, command: () => Promise<Result>): Promise<Result> {
  for (let attempt = 1; ; attempt++)
    try {
      return await command()
    } catch (error) {
      if (attempt === ATTEMPTS_MAX) throw error
      await cluster.sleep(1_000)
    }
}
