import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const COMMAND_MINUTES_MAX = 10
const IS_WINDOWS = process.platform === 'win32'

/** Replaces `{node}` and `{host}`. The host name comes from the network, so it must not contain shell syntax. */
export function commandFor(
  template: string,
  { nodeId, host }: { readonly nodeId: number; readonly host: string },
): string {
  if (template.includes('{host}') && !/^[\w:][\w.:-]*$/.test(host))
    throw new Error(`Cannot replace {host}: node ${nodeId} advertises the invalid host name ${JSON.stringify(host)}`)
  return template.replaceAll('{node}', String(nodeId)).replaceAll('{host}', host)
}

/**
 * Errors use `label`, because they reach the report and a command can contain credentials. The command's stderr goes
 * through a file, so that a closed terminal or pipe cannot fail a start.
 */
export async function runCommand(command: string, label: string): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-chaos-'))
  const file = join(directory, 'stderr')
  const stderr = openSync(file, 'a')
  try {
    await runDetached(command, label, stderr)
  } finally {
    closeSync(stderr)
    process.stderr.write(readFileSync(file))
    // On Windows, a started node can keep the file open.
    await rm(directory, { recursive: true }).catch(() => {})
  }
}

/** The command gets its own process group, so that Ctrl-C interrupts neither it nor a node that it has started. */
async function runDetached(command: string, label: string, stderr: number): Promise<void> {
  const child = spawn(command, { shell: true, detached: !IS_WINDOWS, stdio: ['ignore', 'ignore', stderr] })
  const timeout = AbortSignal.timeout(COMMAND_MINUTES_MAX * 60_000)
  const [code, signal] = await once(child, 'exit', { signal: timeout }).catch((error: unknown) => {
    if (!timeout.aborted) throw error
    process.kill(IS_WINDOWS ? child.pid! : -child.pid!, 'SIGKILL')
    throw new Error(`The ${label} did not finish within ${COMMAND_MINUTES_MAX} minutes`)
  })
  if (code !== 0) throw new Error(`The ${label} failed with ${signal ?? `exit code ${code}`}`)
}
