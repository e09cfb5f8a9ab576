import { spawn } from 'node:child_process'
import { once } from 'node:events'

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

/** The command gets its own process group, so that Ctrl-C interrupts neither it nor a node that it has started. */
export async function runCommand(command: string): Promise<void> {
  const child = spawn(command, { shell: true, detached: !IS_WINDOWS, stdio: ['ignore', 'ignore', 'inherit'] })
  const timeout = AbortSignal.timeout(COMMAND_MINUTES_MAX * 60_000)
  const [code, signal] = await once(child, 'exit', { signal: timeout }).catch((error: unknown) => {
    if (!timeout.aborted) throw error
    process.kill(IS_WINDOWS ? child.pid! : -child.pid!, 'SIGKILL')
    throw new Error(`The command \`${command}\` did not finish within ${COMMAND_MINUTES_MAX} minutes`)
  })
  if (code !== 0) throw new Error(`The command \`${command}\` failed with ${signal ?? `exit code ${code}`}`)
}
