/**
 * Connects in the same way as a client: first to the bootstrap addresses, then to every advertised node on every
 * listener.
 */
import { addressText } from '@kavka/client'
import type { BrokerAddress } from '@kavka/client'
import {
  unreachableAdvertisedAddress,
  otherCluster,
  otherNode,
  problem,
  sharedAddress,
  unreachableBootstrap,
  unreachableListener,
} from './advice.ts'
import type { Probe, NamedListener, ProbeResult, AdvertisedNode } from './probe.ts'
import type { Finding } from './advice.ts'

type Broker = Extract<ProbeResult, { kind: 'broker' }>

interface DiscoveredNode extends AdvertisedNode {
  /** The address whose metadata listed this node. */
  readonly by: BrokerAddress
}

export async function examine(first: readonly BrokerAddress[], probe: Probe): Promise<readonly Finding[]> {
  const results = await Promise.all(first.map(async (address) => ({ address, result: await probe(address, null) })))
  const findings: Finding[] = results.map(({ address, result }) =>
    result.kind === 'unreachable'
      ? (result.isStarting ? problem : unreachableBootstrap)(address, result.reason)
      : fine(address, `reachable: ${result.nodes.length}-broker cluster (${result.clusterId ?? 'no cluster ID'})`),
  )
  const reachableBootstraps = results.flatMap(({ address, result }) =>
    result.kind === 'broker' ? [{ address, result }] : [],
  )
  for (const { address, result } of reachableBootstraps)
    if (result.quorumProblem) findings.push(problem(address, result.quorumProblem))
  const clusterId = reachableBootstraps[0]?.result.clusterId ?? null
  const advertised = distinct(
    reachableBootstraps.flatMap(({ address, result }) => result.nodes.map((node) => ({ ...node, by: address }))),
  )
  findings.push(...sharedAddresses(advertised))
  const visits = await Promise.all(
    advertised.map(async (node) => ({ node, result: await probe(node.address, node.nodeId) })),
  )
  findings.push(...visits.map(({ node, result }) => findingOf(node, result, clusterId)))
  const seen = new Set([...first, ...advertised.map(({ address }) => address)].map(addressText))
  for (const { node, result } of visits) {
    if (result.kind !== 'broker' || !result.isExpected) continue
    const others = result.listeners.filter(({ address }) => !seen.has(addressText(address)))
    findings.push(...(await Promise.all(others.map((listener) => throughListener(listener, node.nodeId, probe)))))
  }
  return findings
}

function fine(address: BrokerAddress, text: string): Finding {
  return { address: addressText(address), kind: 'fine', text }
}

function findingOf(node: DiscoveredNode, result: ProbeResult, clusterId: string | null): Finding {
  if (result.kind === 'unreachable' && result.isStarting) return problem(node.address, result.reason)
  if (result.kind === 'unreachable') return unreachableAdvertisedAddress(node, node.by, result.reason)
  if (result.clusterId !== clusterId) return otherCluster(node, result.clusterId)
  if (!result.isExpected) return otherNode(node)
  return fine(node.address, `responds as node ${node.nodeId}`)
}

/** Checks a listener that was not used so far. It may be meant for other clients or for inter-broker traffic. */
async function throughListener({ name, address }: NamedListener, nodeId: number, probe: Probe): Promise<Finding> {
  const result = await probe(address, nodeId)
  if (result.kind === 'unreachable') return unreachableListener({ name, address }, nodeId, result.reason)
  const lost = await firstUnreachable(result, probe)
  if (lost !== null) return unreachableAdvertisedAddress(lost.node, address, lost.reason)
  return fine(address, `responds as node ${nodeId} on listener ${name}; all advertised nodes are reachable`)
}

async function firstUnreachable(
  result: Broker,
  probe: Probe,
): Promise<{ readonly node: AdvertisedNode; readonly reason: string } | null> {
  for (const node of result.nodes) {
    const next = await probe(node.address, node.nodeId)
    if (next.kind === 'unreachable') return { node, reason: next.reason }
  }
  return null
}

function distinct(nodes: readonly DiscoveredNode[]): readonly DiscoveredNode[] {
  return [...new Map(nodes.map((node) => [`${node.nodeId} ${addressText(node.address)}`, node])).values()].toSorted(
    (a, b) => a.nodeId - b.nodeId,
  )
}

function sharedAddresses(advertised: readonly DiscoveredNode[]): readonly Finding[] {
  const sharers = advertised.map(({ address }) =>
    advertised.filter((other) => addressText(other.address) === addressText(address)),
  )
  return sharers.filter((nodes, index) => nodes.length > 1 && nodes[0] === advertised[index]).map(sharedAddress)
}
