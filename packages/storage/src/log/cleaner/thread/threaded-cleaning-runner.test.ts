import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeFileSystem, systemScheduler } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import { offsetFileName } from '../../../files/log-directory-names.ts'
import type { CleaningJob } from '../cleaning-job.ts'
import { InlineCleaningRunner } from '../cleaning-runner.ts'
import { ThreadedCleaningRunner } from './threaded-cleaning-runner.ts'

test.each([
  ['compacts in the directory that the node opened', true, { kind: 'cleaned' }],
  ['writes nothing to another directory at that path', false, { kind: 'failed', code: 'ESTALE' }],
])('the cleaner thread %s', async (_, isSame, outcome) => {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-cleaner-thread-'))
  const runner = new ThreadedCleaningRunner(
    new InlineCleaningRunner({ fs: nodeFileSystem, scheduler: systemScheduler }),
  )
  try {
    const record = { timestamp: 1, key: Buffer.from('key'), value: Buffer.from('value') }
    const batch = buildBatch([record, record])
    writeFileSync(join(directory, offsetFileName(0, '.log')), batch)
    const job: CleaningJob = {
      boundTo: { path: directory, identity: nodeFileSystem.identityOf(isSame ? directory : tmpdir()) },
      directory,
      segments: [{ baseOffset: 0, endOffset: 2, expectedEndOffset: 2, sizeBytes: batch.length }],
      firstDirtyOffset: 0,
      endOffset: 2,
      aborted: [],
      producers: new Map(),
      nowMs: 2,
      deleteRetentionMs: 0,
      removableEndOffset: 0,
      segmentBytes: 4_096,
      segmentIndexBytes: 4_096,
      indexIntervalBytes: 4_096,
      memory: { keyBytesMax: 4_096, keyLoadFactor: 0.9, ioBytes: 4_096 },
      secret: [1, 2, 3, 4],
    }
    expect(await runner.clean(job, Infinity, () => Promise.resolve(true))).toMatchObject(outcome)
    expect(readdirSync(directory).some((name) => name.endsWith('.cleaned'))).toBe(isSame)
  } finally {
    runner.rest()
    rmSync(directory, { recursive: true, force: true })
  }
})
