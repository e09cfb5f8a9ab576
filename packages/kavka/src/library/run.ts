import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createMetrics, silentLogger } from '@kavka/kernel'
import type { ListenerLayout } from '@kavka/kernel'
import { machineWorld, startNode } from '@kavka/node'
import type { RunningNode } from '@kavka/node'
import type { KavkaNode, NodeOptions } from '../index.ts'
import { createLogger } from '../node/logger.ts'
import { settingsOf } from '../node/node-settings.ts'
import { withoutSyncIfTemporary } from '../node/temporary-data.ts'
import { BUILD } from '../version.ts'
import { checkNames } from './known-names.ts'
import type { KnownNames } from './known-names.ts'
import { propertiesOf } from './node-properties.ts'

const optionNames: KnownNames<NodeOptions> = { port: true, data: true, properties: true, log: true, console: true }

/** Implements `startNode`. Throws a descriptive error if the node cannot start. */
export async function run(options: NodeOptions): Promise<KavkaNode> {
  checkNames('startNode', options, optionNames)
  const data = options.data ?? mkdtempSync(join(tmpdir(), 'kavka-node-'))
  const removeData = (): void => {
    if (options.data === undefined) rmSync(data, { recursive: true, force: true })
  }
  try {
    const settings = settingsOf(
      withoutSyncIfTemporary(propertiesOf(options, data), options.data === undefined ? data : null),
    )
    const logger = options.log === undefined ? silentLogger : createLogger({ KAVKA_LOG_LEVEL: options.log })
    for (const warning of settings.warnings) logger.warn(warning)
    // A temporary directory is never started again, so nothing about it is remembered.
    const stateDirectory = options.data === undefined ? null : (machineWorld.stateDirectory ?? null)
    const world = { ...machineWorld, ...BUILD, stateDirectory, metrics: createMetrics(), logger }
    const started = await startNode(settings, world)
    if (!started.ok) throw new Error(`kavka: ${started.error}`)
    return handleOf(started.value, settings.layout.listeners, removeData)
  } catch (error) {
    removeData()
    throw error
  }
}

function handleOf(node: RunningNode, listeners: readonly ListenerLayout[], removeData: () => void): KavkaNode {
  const forClients = listeners.filter(({ role }) => role === 'broker')
  const stop = async (): Promise<void> => {
    await node.stop()
    removeData()
  }
  return {
    bootstrap: forClients.map(
      ({ name, advertisedHost, advertisedPort }) =>
        `${inUrl(advertisedHost)}:${advertisedPort || node.ports.get(name)}`,
    ),
    httpUrl: `http://127.0.0.1:${node.httpPort}`,
    failed: node.failed,
    stop,
    [Symbol.asyncDispose]: stop,
  }
}

/** In a URL, an IPv6 address needs brackets to separate it from the port. */
function inUrl(host: string): string {
  return host.includes(':') ? `[${host}]` : host
}
