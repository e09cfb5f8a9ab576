/**
 * Lets a node exit while a name server does not respond. A lookup cannot be canceled: it keeps the event loop alive,
 * and even `process.exit` waits for its thread. Only replacing the process image ends that thread and keeps the exit
 * code.
 */
import { existsSync } from 'node:fs'
import { inspect } from 'node:util'
import { backgroundScheduler, every } from '@kavka/kernel'

const SHELL = '/bin/sh'
/** Leaves time for the cleanup that follows the shutdown of the node. */
const EXIT_CHECK_MS = 500

/** Call after other `exit` listeners are added, because later ones may not run. Dispose when the node has stopped. */
export function abandonLookupsAtExit(): Disposable {
  let crash = ''
  process.on('uncaughtExceptionMonitor', (error) => (crash = `${inspect(error)}\n`))
  process.once('exit', (code) => {
    if (!hasPendingLookup() || !existsSync(SHELL)) return
    // Node.js prints an uncaught error only after the `exit` listeners.
    process.stderr.write(crash)
    process.execve?.(SHELL, [SHELL, '-c', `exit ${code}`], {})
  })
  return { [Symbol.dispose]: exitDespiteLookups }
}

function exitDespiteLookups(): void {
  every(backgroundScheduler, EXIT_CHECK_MS, () => {
    const isWriting = process.getActiveResourcesInfo().some((kind) => /^(FSReq|CloseReq)/.test(kind))
    if (hasPendingLookup() && !isWriting) process.exit()
  })
}

function hasPendingLookup(): boolean {
  return process.getActiveResourcesInfo().some((kind) => /^Get(Addr|Name)InfoReqWrap$/.test(kind))
}
