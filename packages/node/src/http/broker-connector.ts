/**
 * Connections on which Kafka requests run as an HTTP user. The connection to this broker is in memory. Connections to
 * other brokers use delegation, except those of the node itself, whose requests carry the broker proof.
 */
import { brokerProofOf, delegationRequest } from '@kavka/broker'
import type { Delegation } from '@kavka/broker'
import { BrokerConnection, NotConnectedError, UNSECURED, UnsupportedVersionError } from '@kavka/client'
import type { BrokerAddress, ConnectionOptions, ConnectionSocket } from '@kavka/client'
import type { MetadataImage } from '@kavka/controller'
import type { BrokerConnector } from '@kavka/http'
import type { ListenerLayout, Scheduler } from '@kavka/kernel'
import type { Net, NodeTrust } from '@kavka/network'
import { ErrorCode, errorName } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'

export interface BrokerConnectorOptions {
  readonly nodeId: NodeId
  /**
   * Responses contain the addresses of this listener. The addresses only identify brokers, and no connection is made to
   * them.
   */
  readonly listener: ListenerLayout
  readonly interBrokerListener: string
}

export interface BrokerConnectorDeps {
  readonly scheduler: Scheduler
  readonly net: Pick<Net, 'connect'>
  readonly trust: Pick<NodeTrust, 'connectionTo'>
  readonly image: () => MetadataImage
  readonly connectLocally: (caller: Delegation) => ConnectionSocket
}

/** No broker advertises this name (RFC 2606). */
const THIS_NODE = 'this-node.invalid'

export function createBrokerConnector(options: BrokerConnectorOptions, deps: BrokerConnectorDeps): BrokerConnector {
  const { nodeId, listener, interBrokerListener } = options
  return {
    bootstrap: `${THIS_NODE}:1`,
    connect: async (client, address, connectionOptions) => {
      const caller = { ...client, listener: listener.name, securityProtocol: listener.securityProtocol }
      const brokers = [...deps.image().brokers.values()].filter(({ endpoints }) =>
        endpoints.some((at) => at.listener === listener.name && at.host === address.host && at.port === address.port),
      )
      // A broker that was replaced can still be registered at the same address.
      const broker = brokers.find(({ fenced }) => !fenced) ?? brokers[0]
      if (address.host === THIS_NODE || broker?.id === nodeId) {
        const local = { ...connectionOptions, security: UNSECURED }
        return BrokerConnection.open(address, local, deps.scheduler, () => deps.connectLocally(caller))
      }
      const endpoint = broker?.endpoints.find((at) => at.listener === interBrokerListener)
      if (broker === undefined || endpoint === undefined)
        throw new NotConnectedError(address, 'no broker is registered at this address')
      const brokerProof = brokerProofOf(deps.image(), nodeId, broker.id)
      if (client.principal.type === 'Node') return dialBroker(endpoint, { ...connectionOptions, brokerProof }, deps)
      const connection = await dialBroker(endpoint, connectionOptions, deps)
      try {
        const { errorCode } = await connection.request('DelegateConnection', delegationRequest(caller), { brokerProof })
        if (errorCode === ErrorCode.NONE) return connection
        throw new UnsupportedVersionError(`Broker ${broker.id} rejected DelegateConnection (${errorName(errorCode)})`)
      } catch (error) {
        // The connection still has this node's privileges.
        connection.close()
        throw error
      }
    },
  }
}

export async function dialBroker(
  address: BrokerAddress,
  options: ConnectionOptions,
  { trust, scheduler, net }: BrokerConnectorDeps,
): Promise<BrokerConnection> {
  const security = trust.connectionTo(address)
  try {
    return await BrokerConnection.open(address, { ...options, security }, scheduler, (to) => net.connect(to))
  } catch (error) {
    security.failed()
    throw error
  }
}
