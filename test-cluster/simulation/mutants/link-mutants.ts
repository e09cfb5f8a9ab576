/** Mutants of cluster links. The link profile detects them. */
import type { Mutant } from './mutant.ts'

export const linkMutants: readonly Mutant[] = [
  {
    name: 'a link overlooks a truncation of its source',
    seed: 10_000_000_054,
    takes: 'source-unclean',
    file: 'packages/link/src/copy/source-checks.ts',
    find: '  if (common < led.position) return stopTruncated(led, common)\n',
    replace: '',
    also: [
      { file: 'packages/link/src/copy/source-checks.ts', find: 'if (endOffset < led.position)', replace: 'if (false)' },
      { file: 'packages/link/src/copy/append-fetched.ts', find: 'read.sizeBytes === 0 ? null', replace: 'true ? null' },
    ],
  },
  {
    name: 'a link copies across expired tombstones',
    seed: 10_000_000_035,
    takes: 'link-pause',
    file: 'packages/link/src/copy/append-fetched.ts',
    find: 'gapEnd > record.acceptedOffset &&',
    replace: 'false &&',
  },
  {
    name: 'a linked topic accepts writes',
    seed: 10_000_000_000,
    file: 'packages/replication/src/requests/produce-path.ts',
    find: 'if (partition.readOnlyReason !== null)',
    replace: 'if (false)',
  },
  {
    name: 'a link fails over without aborting transactions',
    seed: 10_000_000_015,
    takes: 'failover',
    file: 'packages/link/src/copy/release.ts',
    find: 'if (open.length === 0 &&',
    replace: 'if (',
  },
  {
    name: 'a link keeps the producers of its source',
    seed: 10_000_000_007,
    file: 'packages/replication/src/hosting/linked-replicas.ts',
    find: 'Math.max(0, nextOffset) as Offset',
    replace: '0 as Offset',
  },
  {
    name: 'a link is reversed without its committed offsets',
    seed: 10_000_000_023,
    takes: 'reverse',
    file: 'packages/link/src/commands/rewound-groups.ts',
    find: 'if (committed.offset > offset)',
    replace: 'if (false)',
  },
  {
    name: 'an unclean election reuses the offsets that a link has copied',
    seed: 10_000_000_030,
    file: 'packages/replication/src/partition/leader-start.ts',
    find: 'log.logEndOffset < linkOrigin.nextOffset',
    replace: 'false',
  },
  {
    name: 'a link erases diverged records',
    seed: 10_000_000_007,
    takes: 'reverse',
    file: 'packages/storage/src/log/recovery/log-truncation.ts',
    find: "reason === 'link-rewind' ? endOffset",
    replace: "reason === 'link-rewind' ? 0",
  },
]
