import { join } from 'node:path'
import { comparedProperties } from '../compared-topic.ts'
import type { Pass } from '../schedule.ts'
import { isKavka } from './compared-cluster.ts'
import type { ComparedCluster } from './compared-cluster.ts'
import { quickStartKafka, stockKafka } from './kafka-side.ts'
import { baselineCommand, kavka } from './kavka-side.ts'
import { withLimitedDisks } from './limited-cluster.ts'
import { tlsProperties, withTls } from './tls.ts'

export interface LaunchOptions {
  /** The built checkout that `kavka-released` runs instead of the latest release. */
  readonly baseline: string | undefined
  /** The directory for the CPU profiles of Kavka's nodes. */
  readonly cpuProfiles: string | undefined
}

/** Creates the cluster for a pass without starting it. */
export async function clusterFor(pass: Pass, options: LaunchOptions): Promise<ComparedCluster> {
  let cluster = await plainCluster(pass, options)
  if (pass.hasLimitedDisk) cluster = await withLimitedDisks(cluster)
  if (pass.securityProtocol !== 'PLAINTEXT') cluster = withTls(cluster, pass.securityProtocol)
  return options.cpuProfiles !== undefined && isKavka(pass.side) ? withGracefulStop(cluster) : cluster
}

function plainCluster(pass: Pass, { baseline, cpuProfiles }: LaunchOptions): Promise<ComparedCluster> {
  const { side, nodes, securityProtocol, measurements, round } = pass
  const properties = {
    ...comparedProperties,
    ...(securityProtocol === 'PLAINTEXT' ? {} : tlsProperties(securityProtocol)),
    ...pass.properties,
  }
  if (side === 'kafka') return stockKafka({ nodes, properties })
  if (side === 'kafka-quick-start') return quickStartKafka({ nodes, properties })
  return kavka(side, {
    nodes,
    properties,
    command: side === 'kavka-released' ? baselineCommand(baseline) : undefined,
    profileDirectory: cpuProfiles && join(cpuProfiles, `${measurements[0]!.name}-${side}-${round}`),
  })
}

/** Node.js writes a CPU profile only when the process exits by itself. */
function withGracefulStop(cluster: ComparedCluster): ComparedCluster {
  return {
    ...cluster,
    async dispose() {
      await Promise.all(cluster.nodeIds.map((nodeId) => cluster.end(nodeId, 'SIGTERM')))
      await cluster.dispose()
    },
  }
}
