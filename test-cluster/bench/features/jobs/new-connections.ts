import assert from 'node:assert/strict'
import { loadClientConfig, readPropertiesFile, securityOf } from '@kavka/client'
import { openConnection } from '../../../support/client/open-connection.ts'
import { createScramUser } from '../../compare/clusters/tls.ts'
import type { TlsProtocol } from '../../compare/clusters/tls.ts'
import { counted } from '../feature.ts'
import type { ClusterFeature, Timing } from '../feature.ts'
import { until } from '../filled-log.ts'
import { repeated } from '../stopwatch.ts'

function newConnections(name: string, label: string, securityProtocol?: TlsProtocol): ClusterFeature {
  return {
    name,
    title: `Connect ${label}, request Metadata and close`,
    ...(securityProtocol && { cluster: { phase: 'own', nodes: 1, securityProtocol } }),
    async measure(bench) {
      const { cluster, client } = bench
      const security =
        securityProtocol === 'SASL_SSL'
          ? securityOf(loadClientConfig(readPropertiesFile(await createScramUser(cluster))))
          : cluster.security
      const { host, port } = (await client.metadata([])).brokers[0]!
      const visit = async (): Promise<number> => {
        const connection = await openConnection(host, port, 30_000, security)
        try {
          const { brokers } = await connection.requestInVersion('Metadata', 12, { topics: [] })
          assert.equal(brokers.length, cluster.nodeIds.length)
          return 1
        } finally {
          connection.close()
        }
      }
      await until('the broker accepts the client', async () => (await visit()) > 0)
      const timings: Timing[] = []
      for (const callers of [20, 1])
        timings.push({
          job: `New connection ${label}, ${counted(callers, 'client')}`,
          ...(await repeated(bench, visit, callers)),
        })
      return timings
    },
  }
}

export const connectFeatures: readonly ClusterFeature[] = [
  newConnections('connect', 'without TLS'),
  newConnections('connect-tls', 'with TLS', 'SSL'),
  newConnections('connect-scram', 'with TLS and SCRAM', 'SASL_SSL'),
]
