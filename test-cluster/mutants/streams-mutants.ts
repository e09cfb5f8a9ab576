/** Mutants of exactly-once stream processing. */
import type { Mutant } from './mutant.ts'

const test = 'test-cluster/simulation/streams/failover.test.ts'

export const streamsMutants: readonly Mutant[] = [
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
