/** Secures connections to other nodes: TLS if the listener uses it, followed by the node authentication handshake. */
import type { SecureContext } from 'node:tls'
import { ChannelCredentials, credentials } from '@grpc/grpc-js'
import type { GreetingSocket, HostNameCheck } from '@kavka/security'
import type { CredentialsOf } from './grpc-client.ts'
import type { NodeAddress } from './node-address.ts'
import { withoutAddressAsName } from './unnamed-server.ts'

/** The security settings of one connection. */
export interface NodeSecurity {
  /** Null for plaintext. */
  readonly tls: { readonly context: SecureContext; readonly checkServerIdentity: HostNameCheck } | null
  /** Null if nodes do not authenticate with a secret. */
  readonly greet: ((socket: GreetingSocket) => Promise<void>) | null
  /** Called when TLS or authentication fails. */
  readonly failed: (error?: Error) => void
}

export function credentialsBy(securityTo: (address: NodeAddress) => NodeSecurity): CredentialsOf {
  return (address) => {
    const { tls, greet, failed } = securityTo(address)
    const base =
      tls === null
        ? credentials.createInsecure()
        : ChannelCredentials.createFromSecureContext(tls.context, { checkServerIdentity: tls.checkServerIdentity })
    return tls === null && greet === null ? base : securing(base, greet, failed)
  }
}

/** Adds node authentication to the secure connector, which both grpc-js and the custom framing use. */
function securing(
  base: ChannelCredentials,
  greet: NodeSecurity['greet'],
  failed: NodeSecurity['failed'],
): ChannelCredentials {
  const secured = Object.create(base) as ChannelCredentials
  secured._isSecure = () => true
  secured._createSecureConnector = (...parameters) => {
    const connector = withoutAddressAsName(base._createSecureConnector(...parameters))
    return {
      connect: async (socket) => {
        try {
          const connected = await connector.connect(socket)
          await greet?.(connected.socket)
          return connected
        } catch (error) {
          failed(error as Error)
          throw error
        }
      },
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => connector.destroy(),
    }
  }
  return secured
}
