/** Supplies and verifies the addresses that the active controller writes to the voter set. */
import type { VoterAddresses, VoterDirectory, VoterEndpoint } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import type { NodeAddress } from '@kavka/transport'
import type { NodeTransport } from '../world/node-transport.ts'
import type { NodeSettings } from './node-settings.ts'

interface VoterAddressesDependencies {
  readonly voters: VoterDirectory<NodeAddress>
  readonly transport: Pick<NodeTransport, 'describeController'>
  ownEndpoints(): readonly VoterEndpoint[]
}

export function voterAddressesOf(
  { config, layout, clusterId }: NodeSettings,
  deps: VoterAddressesDependencies,
): VoterAddresses {
  const { voters, transport } = deps
  return {
    endpointsOf: (id: NodeId) => {
      if (id === config.nodeId) return deps.ownEndpoints()
      const address = voters.addressOf(id)
      return address === undefined ? [] : [{ name: layout.controllerListener, host: address.host, port: address.port }]
    },
    verify: async ({ id, endpoints }) => {
      const address = voters.addressIn(endpoints)!
      const where = `${address.host}:${address.port}`
      const found = await transport.describeController(address)
      if (!found.ok) return `${where}: ${found.error}`
      if (found.value.clusterId !== clusterId) return `${where} belongs to cluster ${found.value.clusterId}`
      return found.value.nodeId === id ? null : `${where} is the address of node ${found.value.nodeId}`
    },
  }
}
