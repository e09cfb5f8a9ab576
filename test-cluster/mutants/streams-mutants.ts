/** Mutants of exactly-once stream processing. */
import type { Mutant } from './mutant.ts'

const test = 'test-cluster/simulation/streams/failover.test.ts'

export const streamsMutants: readonly Mutant[] = [
  {
    name: 'retention deletes open windows from a changelog',
    file: 'packages/streams/src/runtime/tasks/changelog-guard.ts',
    find: "=== '-1'",
    replace: "!== '-1'",
    test: 'test-cluster/simulation/streams/changelog-retention.test.ts',
    title: 'keeps an old open',
  },
  {
    name: 'a task runs although its changelog has lost state',
    file: 'packages/streams/src/runtime/tasks/changelog-guard.ts',
    find: 'if (loss !== null)',
    replace: "if (loss === '')",
    test: 'test-cluster/simulation/streams/changelog-retention.test.ts',
    title: 'only an instance with the local store',
  },
  {
    name: 'a task commits to a recreated changelog',
    file: 'packages/streams/src/runtime/tasks/changelog-guard.ts',
    find: 'baseOffset >= 0 &&',
    replace: 'baseOffset > 0 &&',
    test: 'test-cluster/simulation/streams/changelog-retention.test.ts',
    title: 'recreated under a running task',
  },
  {
    name: 'an instance with a changed topology exits',
    file: 'packages/streams/src/runtime/group/topology-wait.ts',
    find: '>= EMPTY_REJECTIONS_MAX',
    replace: '>= 0',
    test: 'test-cluster/simulation/streams/changed-topology.test.ts',
    title: 'a new instance starts',
  },
  {
    name: 'a task writes its state to the disk although its transaction has failed',
    file: 'packages/streams/src/runtime/processing-loop.ts',
    find: 'abortable(committing, halted)',
    replace: 'abortable(committing.finally(() => Promise.all(commits.map((one) => one.complete()))), halted)',
    test,
    title: 'keeps none of its writes',
  },
  {
    name: 'a restore ends at the last stable offset',
    file: 'packages/streams/src/runtime/tasks/restoration.ts',
    find: "'read_uncommitted'",
    replace: "'read_committed'",
    test,
    title: 'a restore waits for an open transaction',
  },
  {
    name: 'a store continues from a checkpoint that is older than the tombstones',
    file: 'packages/streams/src/runtime/tasks/stale-store.ts',
    find: 'checkpoint.reachedMs < retentionMs',
    replace: 'checkpoint.reachedMs < retentionMs + Infinity',
    test,
    title: 'may have removed tombstones',
  },
  {
    name: 'a task follows its fastest upstream task',
    file: 'packages/streams/src/runtime/time/watermark-poller.ts',
    find: 'Math.min(...watermarksOf(source))',
    replace: 'Math.max(...watermarksOf(source))',
    test: 'test-cluster/simulation/streams/watermarks.test.ts',
    title: 'windows wait for a slow partition',
  },
  {
    name: 'a restore expires windows that the watermark has not closed',
    file: 'packages/streams/src/state/task-state.ts',
    find: 'watermarkOf(record)',
    replace: 'undefined',
    test: 'test-cluster/simulation/streams/watermarks.test.ts',
    title: 'restored in the middle of a backlog',
  },
  {
    name: 'a failed record keeps its store writes',
    file: 'packages/streams/src/task/tentative-effects.ts',
    find: 'this.#undo.rollBackTo(writes)',
    replace: 'void writes',
    test: 'packages/streams/src/task/errors.test.ts',
    title: 'has no effect on a count',
  },
]
