/** Checks the leadership information that brokers report. */
import { operations, succeeded } from '../history/operation.ts'
import type { History, PartitionView } from '../history/operation.ts'
import type { Checker } from './checker.ts'

interface Sighting extends PartitionView {
  readonly broker: number
  readonly atMs: number
}

export const epochs: Checker = {
  name: 'K-EPOCH',
  finds: 'two leaders in one epoch, of a partition or of the quorum, or a broker whose leader epoch went back',
  check: (history) => [
    ...[...byPartition(history).values()].flatMap((seen) => [
      ...twoLeaders(seen[0]!.key, seen),
      ...epochsGoingBack(seen),
    ]),
    ...twoLeaders(
      'the metadata quorum',
      operations(history, 'quorum').map(({ leader, epoch }) => ({ leader, leaderEpoch: epoch })),
    ),
  ],
}

/**
 * Detects unclean elections. An election is unclean if the new leader is the only ISR member and was not eligible in
 * the previous epoch. Under KIP-966, a replica is eligible if it was in the ISR, or if it left the ISR while the ISR
 * was below min ISR. If a replica joined the ISR and was elected between two observations, it is not the only ISR
 * member, so it is not reported. After an epoch without a leader and an ISR, unclean recovery may elect any replica
 * whose log is complete. The checkers of the records verify that choice.
 */
export const dirtyLeader: Checker = {
  name: 'K-DIRTY-LEADER',
  finds: 'a leader that was not eligible when it was elected',
  check: (history, { inSyncMin }) =>
    [...byPartition(history).values()].flatMap((seen) => electedUncleanly(seen, inSyncMin)),
}

function byPartition(history: History): Map<string, Sighting[]> {
  const seen = succeeded(history, 'metadata').flatMap(({ broker, partitions, returnedMs }) =>
    partitions.map((partition) => ({ ...partition, broker, atMs: returnedMs })),
  )
  return Map.groupBy(seen, ({ key }) => key)
}

function twoLeaders(what: string, seen: readonly Pick<Sighting, 'leader' | 'leaderEpoch'>[]): string[] {
  const leaders = new Map<number, Set<number>>()
  for (const { leaderEpoch, leader } of seen) {
    if (leader >= 0) leaders.getOrInsertComputed(leaderEpoch, () => new Set()).add(leader)
  }
  return [...leaders]
    .filter(([, of]) => of.size > 1)
    .map(([epoch, of]) => `${what}: leaders ${[...of].join(' and ')} in epoch ${epoch}`)
}

function epochsGoingBack(seen: readonly Sighting[]): string[] {
  return [...Map.groupBy(seen, ({ broker }) => broker)].flatMap(([broker, ofBroker]) =>
    ofBroker.flatMap((now, index) => {
      const before = ofBroker[index - 1]
      return before !== undefined && now.leaderEpoch < before.leaderEpoch
        ? [`${now.key}: broker ${broker} said epoch ${before.leaderEpoch}, then ${now.leaderEpoch}`]
        : []
    }),
  )
}

function electedUncleanly(seen: readonly Sighting[], inSyncMin: number): string[] {
  const inOrder = seen.toSorted((a, b) => a.leaderEpoch - b.leaderEpoch || a.atMs - b.atMs)
  const found: string[] = []
  let eligible: ReadonlySet<number> | 'unknown' = 'unknown'
  inOrder.forEach((now, index) => {
    const before = inOrder[index - 1]
    const isNewLeader = before !== undefined && now.leader >= 0 && now.leaderEpoch === before.leaderEpoch + 1
    const isAlone = now.isr.length === 1 && now.isr[0] === now.leader
    const isRecovery = before !== undefined && before.leader < 0 && before.isr.length === 0
    if (isNewLeader && isAlone && !isRecovery && eligible !== 'unknown' && !eligible.has(now.leader)) {
      found.push(
        `${now.key}: ${now.leader} leads epoch ${now.leaderEpoch}, when ${[...eligible].join(', ')} were eligible`,
      )
    }
    // Any replica may have become eligible in an epoch that was not observed.
    const isKnown = before === undefined || now.leaderEpoch <= before.leaderEpoch + 1
    if (now.isr.length >= inSyncMin) eligible = new Set(now.isr)
    else if (isKnown && eligible !== 'unknown') eligible = new Set([...eligible, ...now.isr])
    else eligible = 'unknown'
  })
  return found
}
