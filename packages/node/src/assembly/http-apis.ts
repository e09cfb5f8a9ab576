/** Assembles the web console and the HTTP services. Their code is loaded only on a broker that enables them. */
import type { DynamicConfig } from '@kavka/broker'
import type { ApiMetrics, ReadBudget, ServiceApi, ServiceApiDeps } from '@kavka/http'
import { isLoopbackHost, servesHttps, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { HTTP_ENDPOINT, NODE_ITSELF, UserAuthenticator } from '@kavka/network'
import type { SiteOptions } from '@kavka/network'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import { createBrokerConnector } from '../http/broker-connector.ts'
import { consoleAccessOf } from '../http/console-access.ts'
import type { HttpFeature } from '../http/console-access.ts'
import { PeerClient } from '../http/peer-client.ts'
import { ServicePort } from '../http/service-port.ts'
import { consoleNodeOf } from './console-node.ts'
import { httpTlsOf, siteOf } from './http-port.ts'
import { enabledServices } from './http-services.ts'
import type { NodeSettings } from './node-settings.ts'
import type { HttpApisDependencies, ServiceDeclaration } from './service-declaration.ts'
import { httpUrlOf } from './serving-line.ts'

export interface HttpApis {
  /** Binds the ports of the services that have their own. */
  listen(): Promise<void>
  /** Valid after `listen`. */
  urls(): ReadonlyMap<string, string>
  /** Closes the services. Their ports are closed later, with the node's other ports. */
  close(): Promise<void>
}

interface Dependencies extends HttpApisDependencies {
  readonly apiMetrics: ApiMetrics
  readonly readBudget: ReadBudget
}

interface MountedService {
  readonly settingsPrefix: string
  readonly ownPort: ServicePort | null
  close(): Promise<void>
}

/** What every HTTP API needs to authenticate its users and to act for them. */
interface Access {
  readonly options: SiteOptions & { readonly isAnonymous: boolean }
  readonly deps: ServiceApiDeps
}

export function servesConsole({ config, layout }: NodeSettings): boolean {
  return config.kavkaConsoleEnable && layout.isBroker
}

export function servesHttpApi(settings: NodeSettings): boolean {
  return servesConsole(settings) || (settings.layout.isBroker && enabledServices(settings.config).length > 0)
}

/** The mistakes in the settings of the console and of the enabled services. */
export function httpApiErrors(settings: NodeSettings, dynamicConfig: Pick<DynamicConfig, 'ofListener'>): string[] {
  const { config, layout } = settings
  const services = layout.isBroker ? enabledServices(config) : []
  const ofAccess = [...(servesConsole(settings) ? [consoleFeatureOf(settings)] : []), ...services].flatMap(
    (feature) => {
      const access = consoleAccessOf(config, layout, (listener) => dynamicConfig.ofListener(listener, null), feature)
      return access.ok ? [] : access.error
    },
  )
  return [...new Set(ofAccess), ...services.flatMap(({ settingsError }) => settingsError ?? [])]
}

function consoleFeatureOf({ config }: NodeSettings): HttpFeature {
  return {
    title: 'console',
    settingsPrefix: 'kavka.console',
    allowAnonymous: config.kavkaConsoleAllowAnonymous,
    port: null,
  }
}

/** `nodeDeps` is null on a node without the broker role. The error is a message for the operator. */
export async function createHttpApis(
  settings: NodeSettings,
  nodeDeps: HttpApisDependencies | null,
): Promise<Result<HttpApis, string>> {
  const services: MountedService[] = []
  if (nodeDeps !== null && servesHttpApi(settings)) {
    const { ApiMetrics, ReadBudget } = await import('@kavka/http')
    const readBudget = new ReadBudget(nodeDeps.process.lastingHeapBytesMax, nodeDeps)
    const deps = { ...nodeDeps, readBudget, apiMetrics: new ApiMetrics(nodeDeps.metrics) }
    const mounted = servesConsole(settings) ? await mountConsole(settings, deps) : success(undefined)
    if (!mounted.ok) return mounted
    for (const declaration of enabledServices(settings.config)) {
      const service = await mountService(declaration, settings, deps)
      if (!service.ok) return service
      services.push(service.value)
    }
  }
  const urlOf = ({ ownPort }: MountedService): string => httpUrlOf(settings, (ownPort ?? nodeDeps!.http).port)
  return success({
    listen: async () => {
      for (const { ownPort } of services) await ownPort?.listen()
    },
    urls: () => new Map(services.map((service) => [service.settingsPrefix, urlOf(service)])),
    close: async () => {
      for (const service of services.toReversed()) await service.close()
    },
  })
}

async function mountConsole(settings: NodeSettings, deps: Dependencies): Promise<Result<void, string>> {
  const { config, clusterId } = settings
  const access = accessOf(consoleFeatureOf(settings), settings, deps)
  if (!access.ok) return access
  const [{ HttpApi }, { consoleRoutes, readWebFiles }] = await Promise.all([
    import('@kavka/http'),
    import('@kavka/console'),
  ])
  const options = {
    ...access.value.options,
    routes: [...consoleRoutes(consoleNodeOf(settings, deps)), ...(deps.extraRoutes ?? [])],
    files: readWebFiles(),
    version: deps.version,
    cookieName: `kavka-${clusterId.replaceAll(/\W/g, '')}-${config.nodeId}`,
    readOnly: config.kavkaConsoleReadOnly,
    sessionTimeoutMs: config.kavkaConsoleSessionTimeoutMs,
    requestBytesMax: config.kavkaConsoleMaxRequestBytes,
    streamsMax: config.kavkaConsoleMaxStreams,
  }
  deps.http.mount(new HttpApi(options, access.value.deps))
  return success(undefined)
}

async function mountService(
  declaration: ServiceDeclaration,
  settings: NodeSettings,
  deps: Dependencies,
): Promise<Result<MountedService, string>> {
  const access = accessOf(declaration, settings, deps)
  if (!access.ok) return access
  const { settingsPrefix } = declaration
  const { connector } = access.value.deps
  const peers = new PeerClient(
    { ...settings.layout, nodeId: brandedNodeId(settings.config.nodeId), service: settingsPrefix },
    deps,
  )
  deps.stops.add(() => peers.close())
  const service = await declaration.create(settings, {
    ...deps,
    isAnonymous: access.value.options.isAnonymous,
    brokerConnector: connector,
    peers,
    nodeClientDeps: {
      scheduler: deps.scheduler,
      prefersBootstrap: true,
      connect: (address, options) => connector.connect({ principal: NODE_ITSELF, host: 'localhost' }, address, options),
    },
  })
  const { answerPeer } = service
  if (answerPeer !== undefined) deps.peerServices.set(settingsPrefix, answerPeer.bind(service))
  const { ServiceApi } = await import('@kavka/http')
  const api = new ServiceApi(service, { ...declaration, ...access.value.options }, access.value.deps)
  const ownPort = ownPortOf(api, declaration, settings, deps)
  if (ownPort === null) deps.http.mountService(api)
  let closed: Promise<void> | null = null
  const close = (): Promise<void> => (closed ??= api.close())
  deps.stops.add(async () => {
    await Promise.all([close(), ownPort?.close()])
  })
  return success({ settingsPrefix, ownPort, close })
}

function ownPortOf(
  api: ServiceApi,
  { port, settingsPrefix }: HttpFeature,
  { config, layout }: NodeSettings,
  { net, nodeSecurity, loggers, shares }: Dependencies,
): ServicePort | null {
  if (port === null) return null
  const endpoint = nodeSecurity.of(HTTP_ENDPOINT)
  const requiresCertificate = (): boolean => endpoint.requiresCertificate === true
  return new ServicePort(
    { host: layout.http.host, port, setting: `${settingsPrefix}.port` },
    {
      net,
      api,
      onAccept: () => shares.accepted(),
      requiresCertificate,
      tls: httpTlsOf(config, endpoint.tls),
      logger: loggers.get('kavka.AdminHttp'),
    },
  )
}

function accessOf(feature: HttpFeature, { config, layout }: NodeSettings, deps: Dependencies): Result<Access, string> {
  const { nodeSecurity } = deps
  const access = consoleAccessOf(config, layout, (listener) => deps.dynamicConfig.ofListener(listener, null), feature)
  if (!access.ok) return access
  const { listener, certificateListener, isAnonymous } = access.value
  const logger = deps.loggers.get('kavka.Console')
  const title = feature.title.replace(/^./, (first) => first.toUpperCase())
  if (!isAnonymous && !servesHttps({ config, layout }) && !isLoopbackHost(layout.http.host))
    logger.warn(`${title} passwords are sent unencrypted: set kavka.http.tls=true, unless a proxy terminates TLS`)
  const users = new UserAuthenticator(
    { failureDelayMs: config.connectionFailedAuthenticationDelayMs },
    {
      ...deps,
      logger,
      totals: deps.logins.totals,
      mechanisms: () => nodeSecurity.of(listener.name).mechanisms ?? new Map(),
    },
  )
  const { interBrokerListener } = layout
  return success({
    options: { isAnonymous, ...siteOf({ config, layout }) },
    deps: {
      ...deps,
      logger,
      users,
      userOfCertificate:
        certificateListener === null
          ? null
          : (certificate) => nodeSecurity.of(certificateListener).userOf?.(certificate) ?? null,
      connector: createBrokerConnector({ nodeId: brandedNodeId(config.nodeId), listener, interBrokerListener }, deps),
    },
  })
}
