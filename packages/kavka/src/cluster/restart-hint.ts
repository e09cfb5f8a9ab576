import { IS_WINDOWS } from '../supervisor/child.ts'

export interface ExitedNode {
  readonly nodeId: number
  /** Whether the cluster has finished its start. */
  readonly hasServed: boolean
  /** The console of another node, or null if none is running. */
  readonly consoleUrl: string | null
  readonly serverCommand: string
}

/**
 * Explains how to bring back a node of `kavka cluster`. The console comes first, because only a node that the cluster
 * has started itself can be killed in the console and stops on Ctrl-C.
 */
export function restartHint({ nodeId, hasServed, consoleUrl, serverCommand }: ExitedNode): string {
  if (!hasServed) return `  fix the error, then start it with: ${serverCommand}\n`
  const standalone = `to run it on its own, outside the control of the console and of Ctrl-C, restart it with: ${serverCommand}`
  if (consoleUrl === null) return `  ${standalone}\n`
  // In Windows PowerShell, `curl` is an alias of another command.
  const request = `${IS_WINDOWS ? 'curl.exe' : 'curl'} -X POST ${consoleUrl}/api/v1/nodes/${nodeId}/restart`
  return `  click Restart at ${consoleUrl}, or run: ${request}\n  ${standalone}\n`
}
