import { ErrorCode, leaderEpoch, nodeId, offset } from '@kavka/protocol'
import type { NodeId, PartitionEpoch } from '@kavka/protocol'
import { LeaderState } from './leader-state.ts'
import type { LeaderStateOptions } from './leader-state.ts'
import { isrChangeEvent } from './isr-events.ts'

const [one, two, three] = [1, 2, 3].map(nodeId) as [NodeId, NodeId, NodeId]
const LAG_MS = 30_000
const EPOCH_OF_BROKER = 7

function leader(
  options: Partial<LeaderStateOptions> = {},
  minIsr: number | (() => number) = 2,
  eligible: readonly NodeId[] = [one, two, three],
): LeaderState {
  return new LeaderState(
    {
      localId: one,
      leaderEpoch: leaderEpoch(5),
      partitionEpoch: 10 as PartitionEpoch,
      replicas: [one, two, three],
      isr: [one, two, three],
      epochStart: offset(100),
      durableEnd: offset(100),
      highWatermark: offset(90),
      lagMsMax: LAG_MS,
      nowMs: 0,
      ...options,
    },
    {
      minInsyncReplicas: () => (typeof minIsr === 'number' ? minIsr : minIsr()),
      isEligible: (id, brokerEpoch) => eligible.includes(id) && brokerEpoch === EPOCH_OF_BROKER,
      brokerEpochOf: () => EPOCH_OF_BROKER,
    },
  )
}

function position(durableEndOffset: number, brokerEpoch = EPOCH_OF_BROKER) {
  return { durableEndOffset, logStartOffset: 0, brokerEpoch }
}

function accepted(isr: readonly NodeId[], partitionEpoch: number) {
  return { kind: 'accepted', leaderEpoch: 5, partitionEpoch, isr } as const
}

function registered(isr: readonly NodeId[], partitionEpoch: number, replicas: readonly NodeId[] = [one, two]) {
  return { replicas, isr, partitionEpoch: partitionEpoch as PartitionEpoch }
}

test.each([
  [[one, two, three], 2, 5_000],
  [[one, two], 2, 5_000],
  [[one, two, three], 1, 1_500],
])('with a short lag time, ISR %j and min ISR %d, the last follower leaves after %d ms', (isr, minIsr, afterMs) => {
  const state = leader({ isr, lagMsMax: 1_500 }, minIsr)
  expect(state.checkIsr(afterMs).proposal).toBeNull()
  expect(state.checkIsr(afterMs + 1).proposal?.isr).toHaveLength(1)
})

describe('log events', () => {
  test('a shrink names each lagging replica, its lag and the consequence', () => {
    const state = leader()
    state.connected(two)
    state.acknowledged(two, position(95), 0)
    const { proposal } = state.checkIsr(LAG_MS + 1)
    expect(isrChangeEvent('t-0', state, proposal!, LAG_MS + 1).message).toBe(
      'Shrinking ISR from 1,2,3 to 1 for partition t-0. Out of sync replicas: ' +
        'replica 2 is connected but slow or stalled, is 5 records behind, last caught up 30001 ms ago; ' +
        'replica 3 is not connected to the leader, has acknowledged nothing in this leader epoch, ' +
        'last caught up 30001 ms ago (replica.lag.time.max.ms=30000). ' +
        'The partition is under min ISR (2): writes with acks=all fail with NOT_ENOUGH_REPLICAS',
    )
  })

  test('an expansion names the replica that caught up', () => {
    const state = leader({ isr: [one, two] })
    const { proposal } = state.acknowledged(three, position(100), 0)
    expect(isrChangeEvent('t-0', state, proposal!, 0)).toMatchObject({ event: 'isr-expand', fields: { added: [3] } })
  })
})

describe('high watermark', () => {
  test('is the smallest durable end of the ISR, the leader included', () => {
    const state = leader()
    state.appended(offset(120), 1)
    expect(state.acknowledged(two, position(110), 2).highWatermark).toBeNull()
    expect(state.acknowledged(three, position(105), 2).highWatermark).toBe(100)
    expect(state.madeDurable(offset(120), 3).highWatermark).toBe(105)
    expect(state.acknowledged(three, position(120), 4).highWatermark).toBe(110)
  })

  test('waits for members that have not acknowledged in this leader epoch', () => {
    const state = leader()
    expect(state.acknowledged(two, position(100), 1).highWatermark).toBeNull()
    expect(state.knowsCommitted).toBe(false)
    expect(state.acknowledged(three, position(100), 1).highWatermark).toBe(100)
    expect(state.knowsCommitted).toBe(true)
  })

  test('never decreases when a follower returns with a shorter log', () => {
    const state = leader({ isr: [one, two], highWatermark: offset(100) })
    expect(state.acknowledged(two, position(40), 1).highWatermark).toBeNull()
    expect(state.highWatermark).toBe(100)
  })

  test('does not advance under min ISR, which is capped by the replication factor', () => {
    const state = leader({ isr: [one] })
    state.appended(offset(101), 0)
    expect(state.madeDurable(offset(101), 1).highWatermark).toBeNull()
    const alone = leader({ replicas: [one], isr: [one] }, 3)
    alone.appended(offset(101), 0)
    expect(alone.madeDurable(offset(101), 1).highWatermark).toBe(101)
  })

  test('waits for a caught-up replica outside the ISR only if it is eligible to join', () => {
    const waiting = leader({ isr: [one, two] })
    waiting.acknowledged(two, position(100), 1)
    waiting.connected(three)
    expect(waiting.acknowledged(three, position(100), 1).proposal?.kind).toBe('expand')
    waiting.appended(offset(110), 2)
    waiting.madeDurable(offset(110), 2)
    expect(waiting.acknowledged(two, position(110), 2).highWatermark).toBeNull()

    const fenced = leader({ isr: [one, two] }, 2, [one, two])
    fenced.acknowledged(three, position(100), 1)
    fenced.acknowledged(two, position(100), 1)
    fenced.appended(offset(110), 2)
    fenced.madeDurable(offset(110), 2)
    expect(fenced.acknowledged(two, position(110), 2).highWatermark).toBe(110)
  })

  test('rejects an acknowledgment beyond the log end offset', () => {
    expect(() => leader().acknowledged(two, position(101), 1)).toThrow('acknowledged beyond the leader')
  })
})

describe('joining the ISR', () => {
  test('requires reaching the high watermark and the start of the leader epoch', () => {
    const state = leader({ isr: [one, two] })
    expect(state.acknowledged(three, position(89), 1).proposal).toBeNull()
    expect(state.acknowledged(three, position(99), 1).proposal).toBeNull()
    expect(state.acknowledged(three, position(100), 1).proposal).toMatchObject({
      kind: 'expand',
      leaderEpoch: 5,
      partitionEpoch: 10,
      isr: [
        { brokerId: 1, brokerEpoch: EPOCH_OF_BROKER },
        { brokerId: 2, brokerEpoch: EPOCH_OF_BROKER },
        { brokerId: 3, brokerEpoch: EPOCH_OF_BROKER },
      ],
    })
  })

  test('is denied for a stale broker epoch', () => {
    const state = leader({ isr: [one, two] })
    expect(state.acknowledged(three, position(100, EPOCH_OF_BROKER - 1), 1).proposal).toBeNull()
  })

  test('happens at the next review once the metadata makes the follower eligible', () => {
    const eligible = [one, two]
    const state = leader({ isr: [one, two] }, 2, eligible)
    state.connected(three)
    expect(state.acknowledged(three, position(100), 1).proposal).toBeNull()
    eligible.push(three)
    expect(state.checkIsr(2).proposal?.kind).toBe('expand')
  })

  test('is denied for a replica that was removed as unresponsive and has not caught up', () => {
    const state = leader({ isr: [one, two], replicas: [one, two], highWatermark: offset(100) }, 1)
    state.connected(two)
    state.acknowledged(two, position(100), 0)
    state.appended(offset(110), 1)
    const { proposal } = state.checkIsr(2 * LAG_MS)
    state.answered(proposal!, accepted([one], 11), 2 * LAG_MS)
    state.registrationChanged(registered([one], 11), 2 * LAG_MS)
    expect(state.checkIsr(3 * LAG_MS).proposal).toBeNull()
    state.madeDurable(offset(110), 3 * LAG_MS)
    expect(state.acknowledged(two, position(109), 3 * LAG_MS).proposal).toBeNull()
    expect(state.acknowledged(two, position(110), 3 * LAG_MS).proposal?.kind).toBe('expand')
  })

  test('affects the high watermark once proposed, and min ISR once committed', () => {
    const state = leader({ isr: [one], highWatermark: offset(100) })
    const { proposal } = state.acknowledged(two, position(100), 1)
    state.appended(offset(110), 2)
    state.madeDurable(offset(110), 2)
    expect(state.isUnderMinIsr).toBe(true)
    expect(state.hasEnoughReplicas).toBe(true)
    expect(state.answered(proposal!, accepted([one, two], 11), 3).kind).toBe('committed')
    expect(state.isUnderMinIsr).toBe(true)
    state.registrationChanged(registered([one, two], 11, [one, two, three]), 3)
    expect(state.isUnderMinIsr).toBe(false)
    expect(state.acknowledged(two, position(110), 4).highWatermark).toBe(110)
  })
})

describe('leaving the ISR', () => {
  test('happens after replica.lag.time.max.ms without catching up', () => {
    const state = leader({ isr: [one, two], replicas: [one, two] }, 1)
    state.connected(two)
    state.acknowledged(two, position(100), 0)
    state.appended(offset(101), 50_000)
    expect(state.checkIsr(50_000 + LAG_MS).proposal).toBeNull()
    const { proposal } = state.checkIsr(50_001 + LAG_MS)
    expect(proposal).toMatchObject({ kind: 'shrink', isr: [{ brokerId: 1 }] })
  })

  test('gives a follower that joined far behind the log end the full lag time to catch up', () => {
    const state = leader({ isr: [one], replicas: [one, two], highWatermark: offset(100) })
    state.appended(offset(900), 1)
    const joinedMs = 2 * LAG_MS
    const { proposal } = state.acknowledged(two, position(100), joinedMs)
    state.answered(proposal!, accepted([one, two], 11), joinedMs)
    expect(state.registrationChanged(registered([one, two], 11), joinedMs).proposal).toBeNull()
    expect(state.acknowledged(two, position(200), joinedMs + LAG_MS).proposal).toBeNull()
    expect(state.checkIsr(joinedMs + LAG_MS).proposal).toBeNull()
    expect(state.checkIsr(joinedMs + LAG_MS + 1).proposal?.kind).toBe('shrink')
  })

  test('takes effect only with the metadata, because the controller may have used a higher min.insync.replicas', () => {
    let minIsr = 1
    const state = leader({ isr: [one, two], replicas: [one, two], highWatermark: offset(100) }, () => minIsr)
    const { proposal } = state.checkIsr(LAG_MS * 2)
    state.answered(proposal!, accepted([one], 11), LAG_MS * 2)
    // If this write were acknowledged, it would be lost when the other replica, which is still eligible, is elected.
    state.appended(offset(110), LAG_MS * 2)
    expect(state.madeDurable(offset(110), LAG_MS * 2).highWatermark).toBeNull()
    minIsr = 2
    expect(state.registrationChanged(registered([one], 11), LAG_MS * 2).highWatermark).toBeNull()
    expect(state.isUnderMinIsr).toBe(true)
  })

  test('does not happen to an idle follower at the log end offset', () => {
    const state = leader({ isr: [one, two], replicas: [one, two] })
    state.acknowledged(two, position(100), 0)
    expect(state.checkIsr(10 * LAG_MS).proposal).toBeNull()
  })

  test('measures lag from the disconnect for a follower that was caught up', () => {
    const state = leader({ isr: [one, two], replicas: [one, two] }, 1)
    state.connected(two)
    state.acknowledged(two, position(100), 0)
    state.disconnected(two, 10_000)
    state.appended(offset(101), 60_000)
    expect(state.checkIsr(60_000).proposal?.kind).toBe('shrink')
  })

  test('does not happen to a follower that stays one pipeline depth behind a busy leader', () => {
    const state = leader({ isr: [one, two], replicas: [one, two] })
    state.connected(two)
    for (let now = 0; now < 3 * LAG_MS; now += 10) {
      state.appended(offset(100 + now), now)
      if (now >= 50) state.acknowledged(two, position(100 + now - 50), now)
      expect(state.checkIsr(now).proposal).toBeNull()
    }
  })

  test('holds back the high watermark until the controller commits the change', () => {
    const state = leader({ isr: [one, two], replicas: [one, two], highWatermark: offset(100) }, 1)
    state.acknowledged(two, position(100), 0)
    state.appended(offset(110), 1)
    const { proposal } = state.checkIsr(LAG_MS * 2)
    expect(state.madeDurable(offset(110), LAG_MS * 2).highWatermark).toBeNull()
    expect(state.answered(proposal!, accepted([one], 11), LAG_MS * 2)).toMatchObject({
      kind: 'committed',
      step: { highWatermark: null },
    })
    expect(state.registrationChanged(registered([one], 11), LAG_MS * 2).highWatermark).toBe(110)
  })
})

test('an ineligible leader proposes no ISR change, because the controller would reject it', () => {
  const state = leader({ isr: [one, two] }, 1, [two, three])
  expect(state.acknowledged(three, position(100), 1).proposal).toBeNull()
  expect(state.checkIsr(LAG_MS * 2).proposal).toBeNull()
})

describe('controller responses', () => {
  function proposing() {
    const state = leader({ isr: [one, two] })
    const { proposal } = state.acknowledged(three, position(100), 1)
    return { state, proposal: proposal! }
  }

  test.each([ErrorCode.INELIGIBLE_REPLICA, ErrorCode.OPERATION_NOT_ATTEMPTED])(
    'error %d reverts the proposal',
    (errorCode) => {
      const { state, proposal } = proposing()
      expect(state.answered(proposal, { kind: 'refused', errorCode }, 2)).toEqual({ kind: 'reverted' })
      expect(state.isrState).toEqual({ kind: 'committed', isr: [one, two] })
    },
  )

  test.each([
    ErrorCode.INVALID_UPDATE_VERSION,
    ErrorCode.FENCED_LEADER_EPOCH,
    ErrorCode.INVALID_REQUEST,
    ErrorCode.NEW_LEADER_ELECTED,
    ErrorCode.UNKNOWN_TOPIC_ID,
  ])('error %d waits for metadata and keeps the joining replica in the maximal ISR', (errorCode) => {
    const { state, proposal } = proposing()
    expect(state.answered(proposal, { kind: 'refused', errorCode }, 2)).toEqual({ kind: 'await-metadata' })
    expect(state.isrState.kind).toBe('expanding')
    expect(state.checkIsr(3).proposal).toBeNull()
  })

  test('NOT_CONTROLLER is retried', () => {
    const { state, proposal } = proposing()
    expect(state.answered(proposal, { kind: 'refused', errorCode: ErrorCode.NOT_CONTROLLER }, 2).kind).toBe('retry')
    expect(state.pendingProposal).toBe(proposal)
  })

  test('newer metadata resolves a proposal, and its late response is ignored', () => {
    const { state, proposal } = proposing()
    state.registrationChanged({ replicas: [one, two, three], isr: [one, two], partitionEpoch: 12 as PartitionEpoch }, 2)
    expect(state.pendingProposal).not.toBe(proposal)
    expect(state.answered(proposal, accepted([one, two, three], 11), 3)).toEqual({ kind: 'superseded' })
    expect(state.partitionEpoch).toBe(12)
  })

  test("metadata with the proposal's own partition epoch does not resolve it", () => {
    const { state, proposal } = proposing()
    state.registrationChanged({ replicas: [one, two, three], isr: [one, two], partitionEpoch: 10 as PartitionEpoch }, 2)
    expect(state.pendingProposal).toBe(proposal)
  })

  test('an accepted change stays pending until it appears in the metadata', () => {
    const { state, proposal } = proposing()
    state.answered(proposal, accepted([one, two, three], 11), 2)
    state.registrationChanged(registered([one, two], 10, [one, two, three]), 3)
    expect(state.isrState).toEqual({ kind: 'expanding', isr: [one, two], joining: three })
    state.registrationChanged(registered([one, two, three], 11, [one, two, three]), 4)
    expect(state.isrState).toEqual({ kind: 'committed', isr: [one, two, three] })
  })

  test('a no-op change is resolved by its response', () => {
    const { state, proposal } = proposing()
    expect(state.answered(proposal, accepted([one, two, three], 10), 2).kind).toBe('committed')
    expect(state.isrState).toEqual({ kind: 'committed', isr: [one, two, three] })
  })

  test('a response for another leader epoch is not applied', () => {
    const { state, proposal } = proposing()
    expect(state.answered(proposal, { ...accepted([one, two, three], 11), leaderEpoch: 6 }, 2).kind).toBe(
      'await-metadata',
    )
  })
})
