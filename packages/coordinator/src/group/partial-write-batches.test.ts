/**
 * A write batch may span several record batches, and a failover may keep only the first of them. Every member and every
 * partition must still get an assignment afterwards.
 */
import type { DescribedShareGroup } from './share-groups-api.ts'
import * as operations from './core/operations/index.ts'
import { CoreHarness } from './testing/core-harness.ts'
import { ConsumerMembership } from './memberships/consumer-membership.ts'
import { StreamsMembership } from './memberships/streams-membership.ts'
import { SimulatedMember, topicsOf } from './testing/simulated-member.ts'
import { imageWith, topicIdOf } from './testing/topics-image.ts'

const GROUP = 'g'
const NUMBERS = [0, 1, 2, 3, 4, 5]
const TICK_MS = 500
/** Long enough for a session to expire and for several heartbeats. */
const CALM_MS = 90_000

interface Reader {
  beat(): void
  leave(): void
  /** Simulates a coordinator crash before the response. */
  loseAnswer(): void
  readonly has: readonly string[]
}

type NewReader = (name: string, harness: CoreHarness) => Reader

const readers: Readonly<Record<string, NewReader>> = {
  consumer: (name, harness) =>
    readerOf(new SimulatedMember(name, new ConsumerMembership(name, optionsOf(name), topicsOf(harness)), harness)),
  streams: (name, harness) => {
    return readerOf(
      new SimulatedMember(
        name,
        new StreamsMembership(name, optionsOf(name), { processId: name, countedTopics: [] }),
        harness,
      ),
    )
  },
  share: (name, harness) => new Sharer(name, harness),
}

function optionsOf(name: string): ConstructorParameters<typeof ConsumerMembership>[1] {
  return {
    groupId: GROUP,
    instanceId: name,
    topics: ['t'],
    regex: null,
    sessionTimeoutMs: 45_000,
    rebalanceTimeoutMs: 45_000,
    certainMs: 45_000,
  }
}

function readerOf(member: SimulatedMember): Reader {
  return {
    beat: () => {
      member.letGo()
      member.poll()
    },
    leave: () => member.leave('for-good'),
    loseAnswer: () => member.loseAnswer(),
    get has() {
      return [...member.membership.owned]
    },
  }
}

/** A share group member, together with a fake share coordinator that initializes its partitions. */
class Sharer implements Reader {
  readonly #name: string
  readonly #harness: CoreHarness
  #epoch = 0

  constructor(name: string, harness: CoreHarness) {
    this.#name = name
    this.#harness = harness
  }

  beat(): void {
    const answer = this.#harness.answers.get(this.#say(this.#epoch)) as
      | { readonly errorCode: number; readonly memberEpoch: number }
      | undefined
    this.#epoch = answer?.errorCode === 0 ? answer.memberEpoch : 0
    if (this.#harness.appends === 'hold') return
    this.#harness.run(operations.shareStateInitialized, {
      groupId: GROUP,
      initialized: new Map([[topicIdOf('t'), NUMBERS]]),
    })
  }

  leave(): void {
    this.#say(-1)
  }

  loseAnswer(): void {}

  get has(): readonly string[] {
    const group: DescribedShareGroup = this.#harness.core.answer(operations.describeShareGroup, { groupId: GROUP })
    const member = group.members.find(({ memberId }) => memberId === this.#name)
    return (
      member?.assignment.topicPartitions.flatMap(({ partitions }) => partitions.map((partition) => `t-${partition}`)) ??
      []
    )
  }

  #say(memberEpoch: number): number {
    return this.#harness.run(operations.shareGroupHeartbeat, {
      groupId: GROUP,
      memberId: this.#name,
      memberEpoch,
      rackId: null,
      subscribedTopicNames: memberEpoch === 0 ? ['t'] : null,
    })
  }
}

/** The changes that can be made in the write batch. Each function returns the members that remain. */
const changes: Readonly<Record<string, (a: Reader, b: Reader, c: Reader) => readonly Reader[]>> = {
  'a member leaves': (a, b) => {
    b.leave()
    return [a]
  },
  'a member joins': (a, b, c) => {
    c.beat()
    return [a, b, c]
  },
  'a member joins and dies': (a, b, c) => {
    c.beat()
    return [a, b]
  },
}

const cases = Object.keys(readers).flatMap((kind) => Object.keys(changes).map((change) => [kind, change] as const))

test.each(cases)('%s group: %s', (kind, change) => {
  let records = 1
  for (let cut = 0; cut <= records; cut++) {
    const harness = new CoreHarness({ groupInitialRebalanceDelayMs: 0 })
    harness.image = imageWith({ t: NUMBERS.length })
    const [a, b, c] = ['a', 'b', 'c'].map((name) => readers[kind]!(name, harness)) as [Reader, Reader, Reader]
    pass(harness, [a, b])
    harness.appends = 'hold'
    const left = changes[change]!(a, b, c)
    records = harness.pending.reduce(
      (sum, { append: { payload } }) => sum + (payload.kind === 'records' ? payload.records.length : 0),
      0,
    )
    harness.appends = 'commit'
    harness.failover(cut)
    for (const reader of left) reader.loseAnswer()
    pass(harness, left)
    expect({ cut, read: left.flatMap(({ has }) => has).toSorted() }).toEqual({
      cut,
      read: NUMBERS.map((partition) => `t-${partition}`),
    })
    expect({ cut, idle: left.filter(({ has }) => has.length === 0).length }).toEqual({ cut, idle: 0 })
  }
  expect(records).toBeGreaterThan(2)
})

function pass(harness: CoreHarness, some: readonly Reader[]): void {
  for (let passedMs = 0; passedMs < CALM_MS; passedMs += TICK_MS) {
    for (const reader of some) reader.beat()
    harness.advance(TICK_MS)
  }
}
