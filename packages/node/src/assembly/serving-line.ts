/** Formats the addresses that a node advertises. */
import { addressText, servesHttps } from '@kavka/kernel'
import type { ListenerLayout, NodeLayout } from '@kavka/kernel'
import type { NodeDependencies } from './node-parts.ts'
import type { NodeSettings } from './node-settings.ts'

/** Replaces a configured port 0 with the bound port. */
export function boundListeners(
  { listeners }: NodeLayout,
  bound: readonly { readonly port: number }[],
): readonly ListenerLayout[] {
  return listeners.map((layout, index) =>
    layout.advertisedPort === 0 ? { ...layout, advertisedPort: bound[index]!.port } : layout,
  )
}

/** The commit is the build metadata of the semantic version, so the result is one word. */
export function buildName({ version, commit }: Pick<NodeDependencies, 'version' | 'commit'>): string {
  return commit ? `${version}+${commit}` : version
}

export function servingLine(settings: NodeSettings, version: string, listeners: readonly ListenerLayout[]): string {
  return `kavka ${version} node ${settings.config.nodeId} serving ${listeners.map(addressOf).join(' ')}`
}

export function clientAddressOf(listeners: readonly ListenerLayout[]): string | null {
  const listener = listeners.find(({ role }) => role === 'broker')
  return listener === undefined ? null : addressText({ host: listener.advertisedHost, port: listener.advertisedPort })
}

export function httpUrlOf(settings: NodeSettings, port: number): string {
  const { http } = settings.layout
  return `${servesHttps(settings) ? 'https' : 'http'}://${addressText({ host: http.host || 'localhost', port })}`
}

/** A secured listener may have any name, even PLAINTEXT, so its security protocol follows the address. */
function addressOf({ name, securityProtocol, advertisedHost, advertisedPort }: ListenerLayout): string {
  const protocol = securityProtocol === name || securityProtocol === 'PLAINTEXT' ? '' : ` (${securityProtocol})`
  return `${name}://${addressText({ host: advertisedHost, port: advertisedPort })}${protocol}`
}
