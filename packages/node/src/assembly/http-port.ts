import type { BrokerConfig } from '@kavka/kernel'
import { acceptingPlaintext, HTTP_ENDPOINT, HttpLogins } from '@kavka/network'
import type { NodeSecurity, FailedAttempts, FairShares, SiteOptions, TlsTermination } from '@kavka/network'
import { AdminHttp } from '../http/admin-http.ts'
import type { AdminHttpDeps } from '../http/admin-http.ts'
import { MetricsRoute } from '../http/metrics-route.ts'
import type { Scrape } from '../http/metrics-route.ts'
import type { World } from '../world/world.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'

export interface HttpPortDependencies
  extends PartDependencies, Pick<World, 'net'>, Pick<AdminHttpDeps, 'readiness' | 'health'> {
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
  const { net, scheduler, guesses, version, nodeSecurity, scrape, readiness, health } = deps
  const logger = deps.loggers.get('kavka.AdminHttp')
  const { kavkaHttpUsers: users, connectionFailedAuthenticationDelayMs: refusalDelayMs } = config
  const logins = new HttpLogins({ users, refusalDelayMs }, { scheduler, guesses, logger })
  const endpoint = nodeSecurity.of(HTTP_ENDPOINT)
  const http = new AdminHttp(
    { ...layout.http, ...siteOf({ config, layout }), version, nodeId: config.nodeId, clusterId },
    {
      net,
      tls: httpTlsOf(config, endpoint.tls),
      logins,
      onAccept: () => deps.shares.accepted(),
      requiresCertificate: () => endpoint.requiresCertificate === true,
      logger,
      metrics: new MetricsRoute(scrape, scheduler),
      readiness,
      health,
    },
  )
  return { http, logins }
}

/** The TLS termination of all HTTP ports. */
export function httpTlsOf(config: BrokerConfig, tls: TlsTermination | null): TlsTermination | null {
  return tls !== null && config.kavkaHttpTlsTransition ? acceptingPlaintext(tls) : tls
}

export function siteOf({ config, layout }: Pick<NodeSettings, 'config' | 'layout'>): SiteOptions {
  return {
    ownHosts: [layout.http.host, ...layout.listeners.map(({ advertisedHost }) => advertisedHost)],
    allowedHosts: config.kavkaConsoleAllowedHosts,
  }
}
