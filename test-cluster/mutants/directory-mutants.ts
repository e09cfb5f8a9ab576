/** Mutants that overwrite existing files, or write to the wrong directory. */
import type { Mutant } from './mutant.ts'

export const directoryMutants: readonly Mutant[] = [
  {
    name: 'a new segment overwrites an existing file',
    file: 'packages/storage/src/files/open-files.ts',
    find: "this.#add(path, 'create')",
    replace: "this.#add(path, this.#fs.exists(path) ? 'read-write' : 'create')",
    test: 'packages/storage/src/manager/existing-files.test.ts',
    title: 'a roll does not overwrite a file',
  },
  {
    name: 'a new log takes over an existing directory',
    file: 'packages/storage/src/manager/log-factory.ts',
    find: 'if (this.#fs.list(directory).length === 0) return',
    replace: 'if (this.#fs.list(directory).length >= 0) return',
    test: 'packages/storage/src/manager/existing-files.test.ts',
    title: 'is kept as a stray log',
  },
  {
    name: 'records are acknowledged in a directory that a mount has hidden',
    file: 'packages/storage/src/files/bound-file-system.ts',
    find: '    this.#binding.verify(RECHECK_MS)\n',
    replace: '',
    test: 'packages/storage/src/files/bound-file-system.test.ts',
    title: 'before it acknowledges a record 100 ms later',
  },
  {
    name: 'the metadata store writes to a directory that has replaced its own',
    file: 'packages/storage/src/level-check/position-recorder.ts',
    find: 'nodeFileSystem.identityOf(this.#directory) === this.#identity',
    replace: 'true',
    test: 'packages/node/src/assembly/node-disks.test.ts',
    title: 'a node stops if its metadata store is replaced with a copy',
  },
  {
    name: 'a node with one disk starts empty on the mount point',
    file: 'packages/storage/src/manager/known-disks.ts',
    find: '    if (hostRecord !== null) this.#writeOnHost(hostRecord, entries, logger)\n',
    replace: '',
    test: 'test-cluster/simulation/operator/swapped-mounts.test.ts',
    title: 'a node does not start without its disk after a power failure',
  },
]
