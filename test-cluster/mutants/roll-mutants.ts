/** Mutants of the rules that let an append roll a segment without waiting for a sync. */
import type { Mutant } from './mutant.ts'

const STORAGE = 'packages/storage/src'
const test = `${STORAGE}/log/append/segment-roll.test.ts`

export const rollMutants: readonly Mutant[] = [
  {
    name: 'a new log starts at its second segment after a power failure',
    file: `${STORAGE}/log/recovery/known-epochs.ts`,
    find: 'startOffset: isNew ? 0 : null',
    replace: 'startOffset: null',
    test,
    title: 'a new log ends before segment',
  },
  {
    name: 'the first startup leaves no sign that the leader epochs are current',
    file: `${STORAGE}/manager/log-directory-store.ts`,
    find: '    if (!this.#highWatermarkFile.hadChecksum) this.#highWatermarkFile.replace(this.#highWatermarks())\n',
    replace: '',
    test,
    title: 'a new log ends before segment',
  },
  {
    name: 'records are acknowledged while the file of leader epochs is empty',
    file: `${STORAGE}/log/append/log-appender.ts`,
    find: '    if (log.epochs.hidesLogStart) log.writer.coverEpochs()\n',
    replace: '',
    test,
    title: 'does not start at its second segment if the first one disappears',
  },
  {
    name: 'startup leaves the deletions of a killed process unsynced',
    file: `${STORAGE}/log/sync/log-flusher.ts`,
    find: '    if (writer.hasUnsyncedNames(directory)) await ports.nameSyncs.sync(directory)\n',
    replace: '',
    test,
    title: 'startup syncs what a killed process has left',
  },
  {
    name: 'a log without leader epochs is taken for a new one after its next crash',
    file: `${STORAGE}/log/recovery/log-evidence.ts`,
    find: "known.text === '' ? 0 : (known.startOffset ?? Infinity)",
    replace: 'known.startOffset ?? Infinity',
    test,
    title: 'segments that were copied in without their leader epochs',
  },
  {
    name: 'retention relies on leader epochs that are still being written',
    file: `${STORAGE}/log/state/stored-epochs.ts`,
    find: '      await this.#file.writeInBackground(this.entries)\n',
    replace: '      this.#storedChanges = changes\n      await this.#file.writeInBackground(this.entries)\n',
    test,
    title: 'retention makes them durable before it deletes a segment',
  },
  {
    name: 'a deleted log completes the write of its leader epochs in its successor',
    file: `${STORAGE}/log/disk-log.ts`,
    find: '    this.#state.epochs.abandon()\n',
    replace: '',
    test,
    title: 'a new log with the same name does not get them',
  },
  {
    name: 'recovery replaces the indexes with blocking syncs',
    file: `${STORAGE}/log/recovery/segment-recovery.ts`,
    find: "options.indexes === 'sound-part' ?",
    replace: "options.indexes === 'sound-part' && options.trustBelowOffset > segment.baseOffset ?",
    test,
    title: 'neither recovery nor the next roll replaces the indexes',
  },
  {
    name: 'a copied compaction gap is written before its checkpoint',
    file: `${STORAGE}/log/sync/log-writer.ts`,
    find: '      this.#ports.beforeWrite()\n',
    replace: '',
    test: `${STORAGE}/log/recovery/copied-gap.test.ts`,
    title: 'a last batch after a copied gap survives a crash',
  },
]
