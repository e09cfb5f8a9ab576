import { EventEmitter } from 'node:events'
import type { Worker } from 'node:worker_threads'
import { silentLogger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { ThreadedBatchWorkers } from './threaded-batch-workers.ts'

const batch = buildBatch([{ timestamp: 1, key: null, value: Buffer.alloc(100) }], { compression: 'gzip' })
const DECOMPRESSED = { result: { kind: 'decompressed' } }

class FakeThread extends EventEmitter {
  /** The tag of each job that was posted. */
  readonly posted: number[] = []
  readonly terminate = jest.fn()
  readonly unref = jest.fn()

  postMessage({ task }: { task: { decompressedBytesMax: number } }): void {
    this.posted.push(task.decompressedBytesMax)
  }
}

function setUp() {
  const scheduler = new VirtualScheduler()
  const threads: FakeThread[] = []
  const file = { isUnchanged: true, start: () => threads[threads.push(new FakeThread()) - 1] as unknown as Worker }
  const workers = new ThreadedBatchWorkers({ scheduler, logger: silentLogger, file })
  const run = (owner = 'one', tag = 1_000, weightBytes = 1) =>
    workers.run({ batch, task: { kind: 'decompress', decompressedBytesMax: tag }, owner, weightBytes })
  return { scheduler, threads, file, workers, run }
}

test('a thread starts on first use and exits when it is idle', async () => {
  const { scheduler, threads, run } = setUp()
  expect(threads).toEqual([])
  const job = run()
  await scheduler.advance(100_000)
  expect(threads[0]!.terminate).not.toHaveBeenCalled()
  threads[0]!.emit('message', DECOMPRESSED)
  expect(await job).toBe(DECOMPRESSED)
  await scheduler.advance(60_000)
  expect(threads[0]!.terminate).toHaveBeenCalled()
})

test("one owner's backlog does not delay the job of another owner", () => {
  const { threads, run } = setUp()
  for (let job = 0; job < 50; job++) void run('heavy', 1, 2 ** 25)
  void run('light', 2)
  for (let job = 0; job < 2; job++) threads[0]!.emit('message', DECOMPRESSED)
  expect(threads[0]!.posted.indexOf(2)).toBe(2)
})

test('the jobs of a crashed thread run on the event loop, and a new thread starts after a backoff', async () => {
  const { scheduler, threads, run } = setUp()
  const jobs = [run(), run()]
  threads[0]!.emit('error', new Error('out of memory'))
  threads[0]!.emit('exit', 1)
  jobs.push(run())
  await scheduler.advance(10_000)
  expect(await Promise.all(jobs)).toMatchObject([DECOMPRESSED, DECOMPRESSED, DECOMPRESSED])
  expect(threads).toHaveLength(1)
  void run()
  expect(threads).toHaveLength(2)
})

test('no thread starts after an upgrade on disk', async () => {
  const { scheduler, threads, file, run } = setUp()
  file.isUnchanged = false
  const job = run()
  await scheduler.advance(0)
  expect([await job, threads]).toMatchObject([DECOMPRESSED, []])
})

test('stopping ends running, waiting and later jobs', async () => {
  const { workers, threads, run } = setUp()
  const jobs = Array.from({ length: 6 }, () => run('one', 1, 2 ** 25))
  workers.stop()
  threads[0]!.emit('message', DECOMPRESSED)
  expect(new Set(await Promise.all([...jobs, run()]))).toEqual(new Set([null]))
})
