/** The cleaner thread runs one pass at a time. It does its own file I/O, but the main thread swaps the segments. */
import { setPriority } from 'node:os'
import { parentPort } from 'node:worker_threads'
import { nodeFileSystem, systemScheduler } from '@kavka/kernel'
import { BoundFileSystem } from '../../../files/bound-file-system.ts'
import { InlineCleaningRunner } from '../cleaning-runner.ts'
import type { FromThread, ToThread } from './cleaning-messages.ts'

/** Linux sets priorities per thread, so compaction uses only CPU time that clients leave free. */
const PRIORITY = 19

const port = parentPort!
const tell = (message: FromThread): void => port.postMessage(message)
const fs = new BoundFileSystem({ disk: nodeFileSystem, clock: systemScheduler })
const runner = new InlineCleaningRunner({ fs, scheduler: systemScheduler })
let onSwapped: (isWanted: boolean) => void = () => {}

if (process.platform === 'linux') setPriority(0, PRIORITY)

port.on('message', (message: ToThread) => {
  if (message.kind === 'swapped') onSwapped(message.isWanted)
  else if (message.kind === 'pace') runner.setBytesPerSecond(message.bytesPerSecond)
  else if (message.kind === 'stop') runner.stop()
  else void clean(message)
})

async function clean({ job, bytesPerSecond }: Extract<ToThread, { readonly kind: 'clean' }>): Promise<void> {
  if (job.boundTo !== undefined) fs.bind(job.boundTo.path, job.boundTo.identity)
  const outcome = await runner.clean(job, bytesPerSecond, (group) => {
    tell({ kind: 'swap', group })
    return new Promise((resolve) => {
      onSwapped = resolve
    })
  })
  tell({ kind: 'ended', outcome })
}
