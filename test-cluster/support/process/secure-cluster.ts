import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { loadClientConfig, readPropertiesFile, securityOf } from '@kavka/client'
import type { ConnectionSecurity } from '@kavka/client'
import { parseProperties } from '@kavka/kernel'
import { kavkaCommand } from './node-process.ts'
import type { ProcessCluster } from './process-cluster.ts'

/** Runs `kavka secure` on a cluster's files. The changes take effect when the nodes next start. */
export function secureCluster({ directory }: ProcessCluster, ...options: readonly string[]): void {
  execFileSync(process.execPath, [kavkaCommand, 'secure', directory, ...options], { stdio: 'ignore' })
}

export function administratorFileOf({ directory }: ProcessCluster): string {
  return join(directory, 'security', 'admin.properties')
}

export function administratorSecurityOf(cluster: ProcessCluster): ConnectionSecurity {
  return securityOf(loadClientConfig(readPropertiesFile(administratorFileOf(cluster))))
}

/** Fetches the metrics of a secured node whose HTTP port is on a loopback address. */
export async function securedMetricsOf(cluster: ProcessCluster, nodeId: number): Promise<string> {
  const user = parseProperties(readFileSync(cluster.node(nodeId).propertiesFile, 'utf8')).get('kavka.http.users')!
  const headers = { authorization: `Basic ${btoa(user)}` }
  return (await fetch(`${cluster.httpAddress(nodeId)}/metrics`, { headers })).text()
}
