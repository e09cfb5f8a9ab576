/** Mutants of the continuous backup. Each breaks one rule of packages/backup/README.md. */
import type { SwarmOptions } from '../swarm.ts'
import type { Mutant } from './mutant.ts'

const takes = 'backup'
/** A write and its offset commit must fit between two steps of the runner. */
const JITTER: Partial<SwarmOptions> = {
  backup: { hasTiers: true, isLossless: true, pauseMsMax: 5, restoredNodeCount: 0 },
  network: {
    delayMsMin: 0.1,
    delayMsMax: 60,
    dropProbability: 0,
    duplicateProbability: 0,
    reorderProbability: 0,
    keepAliveMs: 4_000,
  },
  cleansCoordinators: true,
  faultKinds: ['alter-config'],
  replicationFactor: 1,
  minIsr: 1,
}

export const backupMutants: readonly Mutant[] = [
  {
    name: 'a restore point does not hold back commit markers',
    seed: 487,
    takes,
    file: 'packages/coordinator/src/transaction/markers/marker-sender.ts',
    find: 'this.commits.pass(deliver)',
    replace: 'deliver()',
  },
  {
    name: 'a restore point pins the committed offsets last',
    seed: 604,
    amid: JITTER,
    takes,
    file: 'packages/backup/src/create/consistent-cut.ts',
    find: '    ...pin(GROUP_METADATA_TOPIC),\n',
    replace: "    { step: 'pin', exceptTopic: GROUP_METADATA_TOPIC },\n",
  },
  {
    name: 'a restore point continues a log that has lost a tombstone',
    seed: 203,
    takes,
    file: 'packages/backup/src/create/upload-plan.ts',
    find: 'if (log.cleanedByAllOffset > previous.cleanedOffset) return false',
    replace: '',
    also: [
      {
        file: 'packages/replication/src/partition/tombstone-guard.ts',
        find: '?? 0, backedUpOffset,',
        replace: '?? 0,',
      },
    ],
  },
  {
    name: 'a tier deletes the objects of a restore point',
    seed: 181,
    takes,
    file: 'packages/tiering/src/upload/tier-leader.ts',
    find: 'if (hasBackup()) this.#obsolete.leaveToBackup()',
    replace: '',
  },
  {
    name: 'the open transactions of a restore point are not aborted',
    seed: 152,
    takes,
    file: 'packages/backup/src/restore/partition-load.ts',
    find: 'if (currentTransactionStartOffset >= 0)',
    replace: 'if (currentTransactionStartOffset < -1)',
  },
  {
    name: 'a tier leader with a backup deletes the manifest that its restored metadata lacks',
    file: 'packages/tiering/src/upload/tier-leader.ts',
    find: '(local?.endOffset ?? 0) < (nodes.at(-1)?.endOffset ?? 0)',
    replace: 'false',
    also: [
      {
        file: 'packages/tiering/src/upload/tier-leader.ts',
        find: 'isFromTrash && topicId',
        replace: 'false && topicId',
      },
    ],
    takes,
    seed: 1107,
  },
]
