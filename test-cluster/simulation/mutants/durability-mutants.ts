/** Mutants that lose acknowledged records. Only the operator profile detects them, from outside. */
import type { Mutant, Patch } from './mutant.ts'

const HOSTING = 'packages/replication/src/hosting/replica-hosting.ts'
const FIND_CLUSTER = 'packages/node/src/assembly/find-cluster.ts'
const CHOICE = 'packages/controller/src/metadata/unclean-recovery/choose-leader.ts'

const corruptionIsTorn: Patch = {
  file: 'packages/storage/src/log/recovery/torn-writes.ts',
  find: '    const batch = completeBatchIn(file, range)\n',
  replace:
    '    if (start >= 0) return { corrupt, tail: { start, problem, hasIntactBatches: false } }\n    const batch = completeBatchIn(file, range)\n',
}

export const durabilityMutants: readonly Mutant[] = [
  { name: 'recovery takes a flipped byte for a torn write', seed: 90, takes: 'flip-and-crash', ...corruptionIsTorn },
  {
    name: 'a replica that recovery has shortened is elected without a comparison',
    seed: 30,
    takes: 'flip-and-crash',
    proves: 'D4 OffsetIsNotReused',
    file: CHOICE,
    find: '  const proof = proofOf(facts)\n',
    replace:
      "  const last = logs.find(({ replica }) => replica === lastKnownElr[0])\n  if (last !== undefined) return { kind: 'elect', leader: last.replica, isComplete: true, why: '' }\n  const proof = proofOf(facts)\n",
    also: [corruptionIsTorn],
  },
  {
    name: 'an empty replica wins an election after quorum recover',
    seed: 102,
    takes: 'quorum-recover',
    file: 'packages/controller/src/metadata/unclean-recovery/replica-log.ts',
    find: 'Number(one.endOffset > 0) - Number(other.endOffset > 0)',
    replace: 'Number(other.endOffset > 0) - Number(one.endOffset > 0)',
  },
  {
    name: 'a truncation erases committed records',
    seed: 60,
    takes: 'unclean-election',
    proves: 'D1 LastCopySurvives',
    file: 'packages/storage/src/log/deletion/deletion-gate.ts',
    find: 'if (startOffset >= committedEndOffset) return null',
    replace: 'if (startOffset >= 0) return null',
  },
  {
    name: 'a returning follower keeps its higher log start offset',
    seed: 2016,
    takes: 'unclean-election',
    file: 'packages/replication/src/core/divergence.ts',
    find: 'return follower.lastFetchedEpoch < 0 && follower.logStartOffset > log.logStartOffset',
    replace: 'return false',
  },
  {
    name: 'a log that older metadata does not know is erased',
    seed: 126,
    takes: 'older-metadata',
    proves: 'D1 LastCopySurvives',
    file: HOSTING,
    find: 'this.#dependencies.logs.markStray(log.topicPartition)',
    replace: "this.#dependencies.logs.delete(log.topicPartition, 'purge')",
  },
  {
    name: 'a drain completes although the disk has failed',
    seed: 210,
    takes: 'drain',
    proves: 'D7 VacatedDiskIsDisposable',
    file: 'packages/broker/src/placement/drain-check.ts',
    find: 'if (left.length === 0) return unfinishedRebuild(image(), broker, failed.path)',
    replace: 'if (left.length >= 0) return null',
    also: [
      {
        file: 'packages/broker/src/placement/failed-disks.ts',
        find: "(type === 'drain' && isDrained)",
        replace: 'false',
      },
    ],
  },
  {
    name: 'a controller that was formatted again merges its log with the original',
    seed: 171,
    takes: 'format-again',
    file: 'packages/controller/src/quorum/log-guard.ts',
    find: 'if (areDifferentLogs(own, other)) return',
    replace: 'if (areDifferentLogs(own, own)) return',
    also: [{ file: FIND_CLUSTER, find: 'if (isUnusedStandalone(settings, file, deps)) {', replace: 'if (false) {' }],
  },
  {
    name: 'a longer voter list locks out the node with the data',
    seed: 87,
    takes: 'extend-voter-list',
    file: 'packages/controller/src/quorum/raft-storage.ts',
    find: 'const listsAll = found.voterIds.length > 0 &&',
    replace: 'const listsAll = found.voterIds.length === voterIds.length &&',
  },
]
