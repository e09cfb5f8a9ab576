/** Mutants of the trash, tiered storage, backups and cluster links. */
import type { Mutant } from './mutant.ts'

export const featureMutants: readonly Mutant[] = [
  {
    name: 'older metadata erases a tier that was restored during a bucket outage',
    file: 'packages/tiering/src/tier-eraser.ts',
    find: '!this.#awaitsBrokers(tier)',
    replace: 'true',
    test: 'test-cluster/simulation/tiering/trash-scenarios.test.ts',
    title: 'restored during a bucket outage, on another broker',
  },
  {
    name: 'a restored log keeps its producer sequences',
    file: 'packages/lineage/src/prepare-log.ts',
    find: 'log.forgetProducersBelow(offset)',
    replace: 'log.forgetProducersBelow(0 as Offset)',
    test: 'packages/lineage/src/prepare-log.test.ts',
    title: 'a restored log gets its markers once, its log start offset, and no producer state',
  },
  {
    name: 'local retention does not wait for the upload',
    file: 'packages/tiering/src/upload/tier-leader.ts',
    find: 'if (!found.ok) return found\n    const isWaiting',
    replace: 'this.#deleteLocallyBefore(expiredEnd)\n    if (!found.ok) return found\n    const isWaiting',
    test: 'test-cluster/simulation/tiering/scenarios.test.ts',
    title: 'upload each record once',
  },
  {
    name: 'a manifest is committed although an upload failed',
    file: 'packages/tiering/src/upload/tier-writer.ts',
    find: 'results.find(({ ok }) => !ok) ??',
    replace: 'results.find(({ ok }) => ok) ??',
    test: 'test-cluster/simulation/tiering/scenarios.test.ts',
    title: 'the objects of failed and interrupted uploads are deleted',
  },
  {
    name: 'a restore point continues a log that has lost a tombstone',
    file: 'packages/backup/src/create/upload-plan.ts',
    find: 'if (log.cleanedByAllOffset > previous.cleanedOffset) return false',
    replace: '',
    also: [
      { file: 'packages/replication/src/partition/tombstone-guard.ts', find: '?? 0, holdOffset,', replace: '?? 0,' },
    ],
    test: 'packages/backup/src/create/upload-plan.test.ts',
    title: 'the backup uploads a log again that may have lost a tombstone that the backup lacks',
  },
  {
    name: 'a tier leader with a backup deletes the manifest that its restored metadata lacks',
    file: 'packages/tiering/src/upload/tier-leader.ts',
    find: '(local?.endOffset ?? 0) < (nodes.at(-1)?.endOffset ?? 0)',
    replace: 'false',
    test: 'test-cluster/simulation/tiering/cold-backup.test.ts',
    title: 'the only upload after a cold backup survives',
  },
  {
    name: 'a linked topic accepts writes',
    file: 'packages/replication/src/requests/produce-path.ts',
    find: 'if (readOnlyReason !== null)',
    replace: 'if (false)',
    test: 'test-cluster/simulation/link/scenarios/copy.test.ts',
    title: 'a linked topic rejects changes with an error that names the link',
  },
  {
    name: 'a link fails over without aborting transactions',
    file: 'packages/link/src/copy/release.ts',
    find: 'if (markers.length === 0 &&',
    replace: 'if (',
    test: 'test-cluster/simulation/link/scenarios/cutover.test.ts',
    title: 'failover it aborts open transactions, and ignores a source that returns',
  },
]
