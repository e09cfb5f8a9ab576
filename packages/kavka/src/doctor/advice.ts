/** The findings of `kavka doctor`: each states a problem and its fix. */
import { addressText } from '@kavka/client'
import type { BrokerAddress } from '@kavka/client'
import type { NamedListener, AdvertisedNode } from './probe.ts'

const LOOPBACK = /^(localhost|127\.[\d.]+|::1)$/i
/** POD.SERVICE.NAMESPACE.svc, followed by the cluster's domain. */
const KUBERNETES_POD = /^([^.]+-\d+)\.[^.]+\.([^.]+)\.svc(\.|$)/

/** Matches errors that already include a fix. */
const INCLUDES_ADVICE = /certificate|TLS|security\.protocol|sasl\.|credentials|password|controller listener/

export function unreachableBootstrap(address: BrokerAddress, reason: string): Finding {
  if (INCLUDES_ADVICE.test(reason)) return problem(address, `${reason}.`)
  const advice = /refused/.test(reason)
    ? 'Check that the node is running and listens on this port. A new node may be waiting for the controllers: see its log. `kavka dev` starts a development node'
    : 'Check the `listeners` setting of the node and any firewall in between'
  return problem(address, `${reason}. ${advice}.`)
}

/** `by` is the reachable address whose metadata listed the node. */
export function unreachableAdvertisedAddress(
  { nodeId, address }: AdvertisedNode,
  by: BrokerAddress,
  reason: string,
): Finding {
  const advertised = `node ${nodeId} advertises ${addressText(address)}, which fails from this host: ${reason}`
  if (INCLUDES_ADVICE.test(reason)) return problem(address, `${advertised}.`)
  const [, pod, namespace] = KUBERNETES_POD.exec(address.host) ?? []
  if (pod !== undefined) {
    const forward = LOOPBACK.test(by.host) ? ', and a port-forward carries only the bootstrap connection' : ''
    return problem(
      address,
      `${advertised}. This address works only inside Kubernetes${forward}. For clients outside, set the Helm values external.enabled and external.addresses, and connect to those addresses. If this host is inside, check \`kubectl -n ${namespace} get pod ${pod}\`.`,
    )
  }
  const reachable = `advertised.listeners=PLAINTEXT://${addressText({ host: by.host, port: address.port })}`
  if (LOOPBACK.test(address.host) && !LOOPBACK.test(by.host)) {
    return problem(
      address,
      `${advertised}. ${address.host} resolves to each client's own host: set ${reachable} on node ${nodeId}.`,
    )
  }
  if (address.host === by.host) {
    return problem(
      address,
      `${advertised}. Either node ${nodeId} is down, or its advertised.listeners setting has the wrong port.`,
    )
  }
  return problem(
    address,
    `${advertised}. Advertise a reachable address on node ${nodeId}, such as ${reachable}; containers need a second listener for external clients.`,
  )
}

export function otherCluster({ nodeId, address }: AdvertisedNode, clusterId: string | null): Finding {
  return problem(
    address,
    `expected node ${nodeId}, but a node of another cluster responded (${clusterId ?? 'no cluster ID'}): correct advertised.listeners of node ${nodeId}.`,
  )
}

export function otherNode({ nodeId, address }: AdvertisedNode): Finding {
  return problem(
    address,
    `expected node ${nodeId}, but another node of the cluster responded: correct the port in advertised.listeners of node ${nodeId}.`,
  )
}

export function sharedAddress(nodes: readonly AdvertisedNode[]): Finding {
  const ids = nodes.map(({ nodeId }) => nodeId).join(' and ')
  return problem(
    nodes[0]!.address,
    `nodes ${ids} advertise the same address, so only one is reachable: give each its own host or port in advertised.listeners. KAFKA_ADVERTISED_LISTENERS in the environment overrides the file.`,
  )
}

/** This is often intended, as for an inter-broker listener or a listener for another network. */
export function unreachableListener({ name, address }: NamedListener, nodeId: number, reason: string): Finding {
  return {
    address: addressText(address),
    kind: 'remark',
    text: `listener ${name} of node ${nodeId} is unreachable from this host: ${reason}. This is expected if it serves another network.`,
  }
}

export function problem(address: BrokerAddress, text: string): Finding {
  return { address: addressText(address), kind: 'problem', text }
}

export interface Finding {
  readonly address: string
  /** A problem keeps clients from a node, or nodes from the bucket. A remark may describe an intended setup. */
  readonly kind: 'fine' | 'problem' | 'remark'
  readonly text: string
}
