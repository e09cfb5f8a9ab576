import { flushCompileCache } from 'node:module'
import { getHeapStatistics } from 'node:v8'
import { createMetrics, nodeFileSystem, restrictUmask, systemScheduler } from '@kavka/kernel'
import { machineWorld, newClusterWarning, returnFreedMemory, startNode, unmountedMetadataError } from '@kavka/node'
import type { Monitoring, ProcessMonitoring, RunningNode } from '@kavka/node'
import type { Serving } from '../supervisor/messages.ts'
import { UsageError } from '../usage-error.ts'
import { BUILD } from '../version.ts'
import { abandonLookupsAtExit } from './abandon-lookups.ts'
import type { AfterStart } from './apply-option.ts'
import { tuneHeapGrowth } from './heap-growth.ts'
import { collectGarbage, collectWhenIdle, sinceLastCall, usedByObjects } from './idle-collection.ts'
import { REST_PROXY, SCHEMA_REGISTRY } from './local-console.ts'
import { createLogger } from './logger.ts'
import type { LoadedNodeSettings } from './node-settings.ts'
import { disableDumpSignals } from './dump-signals.ts'
import { stopSignal } from './stop-signal.ts'
import { collectYoungBuffers } from './young-collection.ts'
import { connectToSupervisor } from './supervisor-channel.ts'

/** Scripts that start Kafka wait for this phrase. */
const STARTED = '(Kafka Server started)'

/** For `kavka server`, where an empty data directory may be a mistake. */
export function withNewClusterWarning(settings: LoadedNodeSettings): LoadedNodeSettings {
  // Such a node does not start.
  if (unmountedMetadataError(settings.layout, machineWorld) !== null) return settings
  const warning = newClusterWarning(settings, nodeFileSystem)
  return warning === null ? settings : { ...settings, warnings: [...settings.warnings, warning] }
}

/** Replaces the signals and the standard output of a node that is one of several processes (`kavka.processes`). */
export interface HostChannel {
  readonly stopRequested: Promise<void>
  readonly monitorHost: (own: ProcessMonitoring) => Monitoring
  /** Only the first process prints its HTTP addresses, because those of the others are not meant for clients. */
  readonly isFirst: boolean
  serving(message: Serving): void
}

/**
 * Runs one node in this process until a stop signal arrives, even during startup. Resolves after the controlled
 * shutdown.
 */
export async function runNode(
  settings: LoadedNodeSettings,
  host: HostChannel | null = null,
  afterStart?: AfterStart,
): Promise<void> {
  const root = createLogger(process.env)
  const logger = host === null ? root : root.child({ process: settings.config.nodeId })
  disableDumpSignals(logger)
  using _ = abandonLookupsAtExit()
  restrictUmask()
  let isStopping = false
  const stopRequested = (host?.stopRequested ?? stopSignal(() => process.exit(130))).then(() => {
    isStopping = true
  })
  for (const warning of settings.warnings) logger.warn(warning)
  const supervisor = connectToSupervisor()
  const started = await startNode(
    settings,
    {
      ...machineWorld,
      ...BUILD,
      metrics: createMetrics(),
      logger,
      ...(supervisor === null ? {} : { supervisor }),
      ...(host === null ? {} : { monitorHost: host.monitorHost }),
    },
    stopRequested,
  )
  if (!started.ok && isStopping) return
  if (!started.ok) throw new UsageError(`kavka: ${started.error}`)
  const node = started.value
  if (afterStart !== undefined) {
    // Scripts that wait for the line below can then use the declared topics.
    const waiting = new AbortController()
    try {
      const failure = await Promise.race([afterStart(node, waiting.signal), stopRequested, node.failed])
      if (failure instanceof Error) halt(failure)
    } catch (error) {
      await node.stop()
      throw error
    } finally {
      waiting.abort()
    }
    if (isStopping) return node.stop()
  }
  const { clusterId, clientAddress, httpUrl, consoleUrl } = node
  const text = host?.isFirst === false ? `${node.servingLine} ${STARTED}\n` : servingText(node)
  const channel = host ?? supervisor
  if (host === null) process.stdout.write(text)
  channel?.serving({ kind: 'serving', clusterId, text, clientAddress, httpUrl, consoleUrl })
  // Node.js writes its compile cache only at exit, and only if the V8 flags are unchanged. `kill -9` skips that write.
  flushCompileCache()
  tuneHeapGrowth()
  const collecting = collectWhenIdle({
    scheduler: systemScheduler,
    utilization: sinceLastCall(),
    usedBytes: usedByObjects,
    collect: () => collectGarbage('full'),
  })
  const collectingYoung = collectYoungBuffers({
    scheduler: systemScheduler,
    bufferBytes: () => getHeapStatistics().external_memory,
    collect: () => collectGarbage('minor'),
  })
  const trimming = returnFreedMemory(systemScheduler)
  const failure = await Promise.race([stopRequested, node.failed])
  if (failure instanceof Error) halt(failure)
  collecting.cancel()
  collectingYoung.cancel()
  trimming?.cancel()
  await node.stop()
}

function servingText({ servingLine, httpUrl, consoleUrl, serviceUrls }: RunningNode): string {
  const urls = {
    Console: consoleUrl,
    'Schema registry': serviceUrls.get(SCHEMA_REGISTRY),
    'REST Proxy': serviceUrls.get(REST_PROXY),
  }
  const urlLines = Object.entries(urls).map(([title, url]) => (url == null ? '' : `${title}: ${url}\n`))
  return `${servingLine}${httpUrl === null ? '' : ` ${httpUrl}`} ${STARTED}\n${urlLines.join('')}`
}

/**
 * Exits immediately after a fatal error. A failed node cannot shut down in a controlled way, and its open sockets delay
 * the failover. For an active controller with a failed disk, the delay is two seconds. Exiting is as safe as `kill -9`,
 * which the tests cover.
 */
function halt(reason: Error): never {
  process.stderr.write(`kavka: stopped because ${reason.message}\n`)
  process.exit(1)
}
