/** Checks that the running nodes have applied a step of a rotation, because the next step cuts off any other node. */
import { connect } from 'node:tls'
import type { TLSSocket } from 'node:tls'
import { addressText } from '@kavka/client'
import { ADDRESS_ATTEMPTS } from '@kavka/kernel'
import type { ClusterMember } from '../../cluster/cluster-directory.ts'
import { UsageError } from '../../usage-error.ts'

const TIMEOUT_MS = 5_000

/** Resolves with whether the node has applied the step. Rejects if the connection fails. */
export type NodeCheck = (socket: TLSSocket, nodeId: number) => Promise<boolean>

export interface Requirement {
  /** The CA certificates, as PEM, for which `socket.authorized` is true. */
  readonly trusted: string
  readonly check: NodeCheck
  /** Completes the sentence "Node 2 …" for a node that fails the check, and says what to do. */
  readonly problem: string
}

/**
 * Throws a UsageError if a node fails the check. Returns a warning about the nodes that do not respond. They are no
 * error, because the CA's key is often kept on a host that cannot reach the cluster.
 */
export async function requireOfRunningNodes(
  members: readonly ClusterMember[],
  requirement: Requirement,
): Promise<string> {
  const outcomes = await Promise.all(members.map((member) => checkNode(member, requirement).catch(() => null)))
  const namesWith = (outcome: boolean | null): readonly string[] =>
    members.filter((_, index) => outcomes[index] === outcome).map(nameOf)
  const [behind, unknown] = [namesWith(false), namesWith(null)]
  if (behind.length > 0) throw new UsageError(`kavka: ${behind[0]} ${requirement.problem}; nothing was changed`)
  return unknown.length === 0
    ? ''
    : `Warning: could not check ${unknown.join(', ')}. Make sure that every node has applied the previous step before you continue.\n`
}

async function checkNode(member: ClusterMember, { trusted, check }: Requirement): Promise<boolean> {
  // The check itself decides what an untrusted certificate means.
  const options = { ca: trusted, rejectUnauthorized: false, checkServerIdentity: () => undefined }
  const socket = connect({ ...addressOf(member), ...ADDRESS_ATTEMPTS, ...options })
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error('timeout')))
  try {
    await new Promise((resolve, reject) => socket.once('secureConnect', resolve).on('error', reject))
    return await check(socket, member.settings.config.nodeId)
  } finally {
    socket.destroy()
  }
}

function addressOf({ settings: { layout, config } }: ClusterMember): { readonly host: string; readonly port: number } {
  const voter = layout.voters.find(({ nodeId }) => nodeId === config.nodeId)
  if (!layout.isBroker && voter !== undefined) return { host: voter.host, port: voter.port }
  const listener = layout.listeners.find(({ name }) => name === layout.interBrokerListener) ?? layout.listeners[0]!
  return { host: listener.advertisedHost, port: listener.advertisedPort }
}

function nameOf(member: ClusterMember): string {
  return `node ${member.settings.config.nodeId} at ${addressText(addressOf(member))}`
}
