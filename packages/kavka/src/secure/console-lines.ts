import { isLoopbackHost } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'

const CONSOLE = 'kavka.console.enable'
const TLS = 'kavka.http.tls'

export interface ConsoleChoice {
  /** `--console` */
  readonly isRequested: boolean
  /**
   * The secured nodes whose choices apply: the node itself, or all others if the node is new. A later run must not
   * expose anything that these nodes do not expose.
   */
  readonly models: readonly NodeSettings[]
}

/**
 * The console settings for a node. HTTPS also applies to the metrics and would break existing scrapes, so HTTPS is
 * enabled only with `--console`. Without that option, the console is enabled only where passwords do not cross the
 * network unencrypted.
 */
export function consoleLines(
  { config, layout, explicit }: NodeSettings,
  { isRequested, models }: ConsoleChoice,
): ReadonlyMap<string, string> {
  if (layout.http.port < 0) return new Map()
  const isInherited = (key: string, isOn: (one: NodeSettings['config']) => boolean): boolean =>
    isOn(config) || (!explicit.has(key) && models.some((model) => isOn(model.config)))
  const hasTls = (isRequested && layout.isBroker) || isInherited(TLS, (one) => one.kavkaHttpTls)
  const isSafe = hasTls || isLoopbackHost(layout.http.host)
  const isDefault = models.length === 0 ? !explicit.has(CONSOLE) : isInherited(CONSOLE, (one) => one.kavkaConsoleEnable)
  const hasConsole = layout.isBroker && (isRequested || config.kavkaConsoleEnable || (isSafe && isDefault))
  return new Map([...(hasConsole ? [CONSOLE] : []), ...(hasTls ? [TLS] : [])].map((key) => [key, 'true']))
}
