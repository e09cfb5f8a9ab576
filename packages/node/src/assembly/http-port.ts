import { HTTP_ENDPOINT, HttpLogins } from '@kavka/network'
import type { NodeSecurity, FailedAttempts, FairShares } from '@kavka/network'
import { AdminHttp } from '../http/admin-http.ts'
import type { AdminHttpDeps } from '../http/admin-http.ts'
import { MetricsRoute } from '../http/metrics-route.ts'
import type { Scrape } from '../http/metrics-route.ts'
import type { World } from '../world/world.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'

export interface HttpPortDependencies extends PartDependencies, Pick<World, 'net'>, Pick<AdminHttpDeps, 'readiness'> {
  readonly version: string
  /** Produces the metrics of the node and its partitions. */
  readonly scrape: Scrape
  readonly nodeSecurity: NodeSecurity
  readonly shares: FairShares
  readonly guesses: FailedAttempts
}

export interface HttpPort {
  readonly http: AdminHttp
  readonly logins: HttpLogins
}

/** Creates the metrics and health port, with its authentication. */
export function createHttpPort({ config, layout, clusterId }: NodeSettings, deps: HttpPortDependencies): HttpPort {
  const { net, scheduler, guesses, version, nodeSecurity, scrape, readiness } = deps
  const logger = deps.loggers.get('kavka.AdminHttp')
  const { kavkaHttpUsers: users, connectionFailedAuthenticationDelayMs: refusalDelayMs } = config
  const logins = new HttpLogins({ users, refusalDelayMs }, { scheduler, guesses, logger })
  const endpoint = nodeSecurity.of(HTTP_ENDPOINT)
  const http = new AdminHttp(
    { ...layout.http, version, nodeId: config.nodeId, clusterId },
    {
      net,
      tls: endpoint.tls,
      logins,
      onAccept: () => deps.shares.accepted(),
      requiresCertificate: () => endpoint.requiresCertificate === true,
      logger,
      metrics: new MetricsRoute(scrape, scheduler),
      readiness,
    },
  )
  return { http, logins }
}
