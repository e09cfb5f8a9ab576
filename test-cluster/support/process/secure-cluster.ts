import { execFileSync } from 'node:child_process'
import { kavkaCommand } from './node-process.ts'
import type { ProcessCluster } from './process-cluster.ts'

/** Runs `kavka secure` on a cluster's files. The changes take effect when the nodes next start. */
export function secureCluster({ directory }: ProcessCluster, ...options: readonly string[]): void {
  execFileSync(process.execPath, [kavkaCommand, 'secure', directory, ...options], { stdio: 'ignore' })
}
