/** Chooses the host that a listener advertises when the settings name none. */
import { X509Certificate } from 'node:crypto'
import { readFileSync, readdirSync } from 'node:fs'
import { hostname } from 'node:os'
import { addressText, layoutOf, listenerConfig, parseListener } from '@kavka/kernel'
import type { ListenerLayout } from '@kavka/kernel'
import { loadTlsMaterial } from '@kavka/security'
import { canonicalNameOf } from './canonical-name.ts'
import { settingsOf } from './node-settings.ts'
import type { LoadedNodeSettings } from './node-settings.ts'
import { storedHostOf, storeHost } from './stored-host.ts'

/** Long enough for the resolver to try a second name server. */
const FIRST_LOOKUP_MS = 12_000
/** A restart does not wait for a name server if the node already has a name. */
const LATER_LOOKUP_MS = 1_000
/** Logs, the journal and checkpoints. `kafka-storage format` creates none of them. */
const OF_EARLIER_RUN = /-\d+$|\.journal$|-checkpoint$/

export interface LocalHost {
  readonly hostName: string
  canonicalName(timeoutMs: number): Promise<string | null>
}

export interface AdvertisingSettings {
  readonly settings: LoadedNodeSettings
  /** Records the choice once. It does nothing until the node has checked and created its directories. */
  readonly store: (() => void) | null
}

/**
 * As in Kafka, the canonical name is advertised. There are two exceptions, which keep a node reachable: its certificate
 * has only another of its names, or clients already know it by the host name.
 */
export async function withAdvertisedHost(
  given: LoadedNodeSettings,
  local: LocalHost = { hostName: hostname(), canonicalName: (timeoutMs) => canonicalNameOf(hostname(), timeoutMs) },
): Promise<AdvertisingSettings> {
  const { hostName } = local
  const unnamed = listenersWithoutHost(given, hostName)
  if (unnamed.length === 0) return { settings: given, store: null }
  const stored = storedHostOf(given.layout)
  const asksForName = given.config.advertisedListeners.map(parseListener).some((one) => one.ok && one.value.host === '')
  if (stored === null && !asksForName && hasRun(given)) {
    const canonical = (await local.canonicalName(LATER_LOOKUP_MS)) ?? hostName
    const warning = `Advertising the host name ${hostName}, because clients may know this node by it. To advertise ${canonical}, set advertised.listeners=${advertisedListeners(given, unnamed, canonical)}`
    return {
      settings: canonical === hostName ? given : { ...given, warnings: [...given.warnings, warning] },
      store: null,
    }
  }
  const previous = stored?.hostName === hostName ? stored.advertised : null
  const canonical = await local.canonicalName(previous === null ? FIRST_LOOKUP_MS : LATER_LOOKUP_MS)
  const names = [canonical, previous, hostName].filter((name) => name !== null)
  const certificates = await certificatesOf(given, unnamed)
  const advertised = names.find((name) => certificates.every((one) => one.checkHost(name) !== undefined)) ?? names[0]!
  // The setting also reaches the other processes of the host (kavka.processes).
  const { config, explicit, layout } = settingsOf(
    new Map([...given.explicit, ['advertised.listeners', advertisedListeners(given, unnamed, advertised)]]),
  )
  let isStored = false
  const store = (): void => {
    if (isStored || !hasRun(given)) return
    isStored = true
    storeHost(layout, { hostName, advertised })
  }
  return { settings: { ...given, config, explicit, layout }, store: advertised === previous ? null : store }
}

/** A broker's controller listeners are omitted, because they follow the voters or the inter-broker listener. */
function listenersWithoutHost({ config, layout }: LoadedNodeSettings, hostName: string): readonly ListenerLayout[] {
  const bare = layoutOf(config, hostName, '')
  if (!bare.ok || (!layout.isBroker && layout.voters.length > 1)) return []
  return bare.value.listeners.filter((one) => one.advertisedHost === '' && (one.role === 'broker' || !layout.isBroker))
}

function advertisedListeners({ config }: LoadedNodeSettings, unnamed: readonly ListenerLayout[], host: string): string {
  const named = config.advertisedListeners.filter((text) => {
    const parsed = parseListener(text)
    return parsed.ok && !unnamed.some(({ name }) => name === parsed.value.name)
  })
  const added = unnamed.map(({ name, advertisedPort: port }) => `${name}://${addressText({ host, port })}`)
  return [...named, ...added].join(',')
}

export function hasRun({ layout }: LoadedNodeSettings): boolean {
  return [layout.metadataDirectory, ...layout.dataDirectories].some((directory) => {
    try {
      return readdirSync(directory).some((name) => OF_EARLIER_RUN.test(name))
    } catch (error) {
      return (error as NodeJS.ErrnoException).code !== 'ENOENT'
    }
  })
}

/** A key store that cannot be read is skipped, because the start of its listener reports the cause. */
async function certificatesOf(
  { config, explicit }: LoadedNodeSettings,
  listeners: readonly ListenerLayout[],
): Promise<readonly X509Certificate[]> {
  const deps = { readFile: (path: string) => readFileSync(path), nameOf: (key: string) => key }
  const materials = await Promise.all(
    listeners
      .filter(({ securityProtocol }) => securityProtocol.endsWith('SSL'))
      .map(({ name }) => loadTlsMaterial(listenerConfig(config, explicit, name), deps)),
  )
  return materials.flatMap((one) =>
    one.ok && one.value.identity !== null ? [new X509Certificate(one.value.identity.chain[0]!)] : [],
  )
}
