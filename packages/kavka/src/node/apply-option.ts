/** `--apply` of the commands that start nodes. */
import { Option } from 'commander'
import { addressText } from '@kavka/client'
import { servesHttps, visibleText } from '@kavka/kernel'
import type { RunningNode } from '@kavka/node'
import { appended } from '../session/client-options.ts'
import { UsageError } from '../usage-error.ts'
import { SCHEMA_REGISTRY } from './local-console.ts'
import type { LoadedNodeSettings } from './node-settings.ts'

/** Runs once the node serves clients. The node is null if it runs in other processes. */
export type AfterStart = (node: RunningNode | null, signal: AbortSignal) => Promise<void>

export interface ApplyOptions {
  readonly apply?: readonly string[]
  readonly applyConfig?: string
}

/** The other nodes of a new cluster get this long to start. */
const RETRY_MS = 120_000

export function applyOption(): Option {
  return new Option(
    '--apply <path>',
    'run `kavka apply` with this file or directory at the start; may be repeated',
  ).argParser(appended)
}

/**
 * Reads the files before the node starts. A development node stops if they cannot be applied. A server keeps running,
 * because a restart of a broker must not depend on them.
 */
export async function applyAfterStart(
  { apply = [], applyConfig }: ApplyOptions,
  settings: LoadedNodeSettings,
  kind: 'development' | 'server',
): Promise<AfterStart | undefined> {
  const paths = apply.filter((path) => path !== '')
  if (paths.length === 0 || !settings.layout.isBroker) return undefined
  const run = (await import('../apply/apply-at-start.ts')).prepareApply(paths)
  const isServer = kind === 'server'
  const isAlone =
    settings.layout.voters.length === 1 && settings.layout.isController && settings.config.kavkaProcesses === 1
  return async (node, signal) => {
    try {
      const text = await run({
        ...addressesOf(settings, node),
        commandConfig: applyConfig,
        allowUnsecured: !isServer,
        onlyAdds: isServer,
        retryMs: isServer && !isAlone ? RETRY_MS : 0,
        signal,
      })
      process.stdout.write(visibleText(text))
    } catch (error) {
      if (signal.aborted) return
      if (!isServer) throw error
      const reason = error instanceof UsageError ? error.message : `kavka: ${String(error)}`
      process.stderr.write(
        visibleText(`${reason}\nkavka: failed to apply ${paths.join(', ')}; the node keeps running\n`),
      )
    }
  }
}

/** In a container, only the inter-broker listener is sure to be reachable at its advertised address. */
function addressesOf(settings: LoadedNodeSettings, node: RunningNode | null) {
  const { config, layout } = settings
  const listener = layout.listeners.find(({ name }) => name === layout.interBrokerListener)!
  const { advertisedHost: host, advertisedPort: port } = listener
  const httpHost = ['', '0.0.0.0', '::'].includes(layout.http.host) ? 'localhost' : layout.http.host
  const httpAddress = addressText({ host: httpHost, port: config.kavkaSchemaRegistryPort ?? layout.http.port })
  const configured = config.kavkaSchemaRegistryEnable
    ? `http${servesHttps(settings) ? 's' : ''}://${httpAddress}`
    : null
  return {
    brokers: port === 0 && node?.clientAddress ? node.clientAddress : addressText({ host, port }),
    registryUrl: node?.serviceUrls.get(SCHEMA_REGISTRY) ?? configured,
  }
}
