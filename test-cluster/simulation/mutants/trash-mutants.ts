/** Mutants of the topic trash. The operator profile detects them. */
import type { Mutant } from './mutant.ts'

const RESTORED_LOG = 'packages/replication/src/hosting/restored-log.ts'
const takes = 'late-metadata'

export const trashMutants: readonly Mutant[] = [
  {
    name: 'a restored topic keeps the ID of the deleted topic',
    seed: 99,
    takes,
    file: 'packages/controller/src/metadata/trash/trash-upkeep.ts',
    find: 'const topicId = newTopicId(context)',
    replace: 'const topicId = newTopicId(context) && deletedId',
  },
  {
    name: 'a restored log keeps its producer sequences',
    seed: 120,
    takes,
    file: RESTORED_LOG,
    find: 'log.forgetProducersBelow(nextOffset as Offset)',
    replace: 'log.forgetProducersBelow(0 as Offset)',
  },
  {
    name: 'a restore aborts a committed transaction',
    seed: 192,
    takes,
    file: RESTORED_LOG,
    find: "marker.isCommitted ? 'commit' : 'abort'",
    replace: "'abort'",
  },
  {
    name: 'a restore with data loss reuses offsets',
    seed: 144,
    takes,
    file: 'packages/controller/src/metadata/trash/restored-offsets.ts',
    find: 'complete === null ? lostEnd : keptEnd',
    replace: 'Math.min(lostEnd, keptEnd)',
    also: [
      {
        file: 'packages/coordinator/src/group/core/offsets/trashed-offsets.ts',
        find: 'Math.min(committed.offset, restored.partitions[partition]?.nextOffset ?? 0)',
        replace: 'committed.offset',
      },
    ],
  },
  {
    name: 'the trash does not yield to writes',
    seed: 57,
    takes: 'fill-disk',
    file: 'packages/storage/src/manager/trash-space.ts',
    find: '    deps.guard.onShortage(this)\n',
    replace: '',
  },
]
