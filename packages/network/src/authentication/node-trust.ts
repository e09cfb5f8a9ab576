/** Authentication between the nodes of a cluster, for inbound and outbound connections. */
import { X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'
import type { SecureContext } from 'node:tls'
import { ClientTls } from '@kavka/client'
import type { ConnectionSecurity } from '@kavka/client'
import type { VoterDirectory } from '@kavka/controller'
import { failure, success } from '@kavka/kernel'
import type { BrokerConfig, FileSystem, ListenerLayout, NodeLayout, Result } from '@kavka/kernel'
import {
  contextOptionsOf,
  expiryMsOf,
  greet,
  GreetingError,
  type HostNameCheck,
  hostNameCheckOf,
  loadTlsMaterial,
  NodeGreeter,
  nodeIdOf,
} from '@kavka/security'
import type { NodeId } from '@kavka/protocol'
import type { NodeAddress, NodeSecurity } from '@kavka/transport'
import { principalText } from '../identity/principal.ts'
import type { Principal } from '../identity/principal.ts'
import type { Session } from './session.ts'
import { clusterSecretsOf, saltKeyOf } from './cluster-secret.ts'
import type { ClusterSecrets } from './cluster-secret.ts'

export interface NodeTrustDeps {
  readonly fs: Pick<FileSystem, 'readFile'>
  configOf(listener: string, mechanism: string | null): BrokerConfig
  /** Whether the authorizer allows ClusterAction to a principal at an address. Null without an authorizer. */
  readonly hasClusterAction: ((principal: Principal, address: string) => boolean) | null
}

export interface NodeTrustOptions {
  readonly nodeId: NodeId
  readonly layout: NodeLayout
  readonly voters: Pick<VoterDirectory<NodeAddress>, 'isAlone'>
  /** `super.users`, which identifies nodes when they authenticate only with certificates. */
  readonly superUsers: readonly string[]
}

/** What a peer must present to act as a node. `nobody`: the listener requires SASL, but the nodes have no secret. */
type Proof = 'secret' | 'certificate' | 'nothing' | 'nobody'

interface DialedTls {
  /** The expiry of the client certificate, or null if there is none. */
  readonly expiresMs: number | null
  /** Whether that certificate names a node, as those of `kavka secure` do. */
  readonly namesNode: boolean
  readonly context: SecureContext
  readonly checkServerIdentity: HostNameCheck
  readonly client: ClientTls
}

const PLAIN: NodeSecurity = { tls: null, greet: null, failed: () => {} }

export class NodeTrust {
  readonly #options: NodeTrustOptions
  readonly #deps: NodeTrustDeps
  readonly #secrets: ClusterSecrets | null
  readonly #greeters: Readonly<Record<ListenerLayout['role'], NodeGreeter>> | null
  readonly saltKey: Buffer
  /** The outbound key store and trust store for each listener. */
  #tls: ReadonlyMap<string, DialedTls>
  /**
   * The addresses whose handshake failed while security is being rolled out. The next connection to such an address
   * uses plaintext.
   */
  readonly #behind = new Set<string>()
  /** For each node address, the index of the secret to try next. */
  readonly #secretIndexes = new Map<string, number>()
  #controllerFailure: string | null = null

  private constructor(
    options: NodeTrustOptions,
    secrets: ClusterSecrets | null,
    tls: ReadonlyMap<string, DialedTls>,
    deps: NodeTrustDeps,
  ) {
    this.#options = options
    this.#deps = deps
    this.#secrets = secrets
    this.#greeters = secrets === null ? null : greetersOf(secrets)
    this.saltKey = saltKeyOf(options.layout, (listener, mechanism) => deps.configOf(listener, mechanism))
    this.#tls = tls
  }

  /** An error message names the offending setting. */
  static async open(options: NodeTrustOptions, deps: NodeTrustDeps): Promise<Result<NodeTrust, string>> {
    const secret = clusterSecretsOf(options.layout, (listener, mechanism) => deps.configOf(listener, mechanism))
    if (!secret.ok) return secret
    const tls = await readTls(options.layout, deps)
    if (!tls.ok) return tls
    const trust = new NodeTrust(options, secret.value, tls.value, deps)
    const problem = trust.#problem()
    return problem === null ? success(trust) : failure(problem)
  }

  /** The listeners, local or remote, whose TLS settings apply to outbound connections. */
  get dialed(): ReadonlyMap<string, Pick<DialedTls, 'expiresMs'>> {
    return this.#tls
  }

  /** Reloads the certificates. On failure, keeps the old ones and returns the reason. */
  async renew(): Promise<string | null> {
    const tls = await readTls(this.#options.layout, this.#deps)
    if (!tls.ok) return tls.error
    this.#tls = tls.value
    return null
  }

  /** Authenticates nodes that connect to the listener; null without a secret. */
  greeterAt({ role }: ListenerLayout): NodeGreeter | null {
    return this.#greeters?.[role] ?? null
  }

  /** Why the latest TLS handshake or authentication with a controller failed; null if none has. */
  get controllerFailure(): string | null {
    return this.#controllerFailure
  }

  /** Warnings about insecure but valid configuration. */
  get warnings(): readonly string[] {
    return this.#listenersOfNodes.flatMap((listener) => {
      const { name, securityProtocol } = listener
      const proof = this.#proofAt(listener)
      if (proof === 'certificate' && this.#acceptsAnyCertificate(name)) {
        return [
          `Any client with a trusted certificate can act as a node on listener ${name}: set kavka.cluster.secret on all nodes, or list the nodes in super.users`,
        ]
      }
      return securityProtocol !== 'PLAINTEXT' && proof === 'nothing'
        ? [`Any client that reaches listener ${name} can act as a node: set kavka.cluster.secret on all nodes`]
        : []
    })
  }

  /**
   * Returns the reason why the client at that address may not act as a node on the listener. Returns null if the client
   * may do so.
   */
  refusalOf(session: Session, listener: ListenerLayout, address: string): string | null {
    if (session.nodeId !== null || this.#isTransition) return null
    const proof = this.#proofAt(listener)
    if (proof === 'nothing') return null
    if (proof !== 'certificate')
      return 'a node connected without authenticating: set the same kavka.cluster.secret on all nodes'
    const principal = principalText(session.principal)
    const isSuperUser = this.#options.superUsers.includes(principal)
    if (isSuperUser || this.#acceptsAnyCertificate(listener.name)) return null
    if (this.#deps.hasClusterAction?.(session.principal, address) === true) return null
    return `${principal} is not authorized to act as a node: add it to super.users, or set the same kavka.cluster.secret on all nodes`
  }

  /** Returns the security settings for an internal call to another node. */
  securityTo(address: NodeAddress): NodeSecurity {
    const { interBrokerListener, controllerListener } = this.#options.layout
    const { listener = interBrokerListener, securityProtocol = 'PLAINTEXT', host, port } = address
    const tls = securityProtocol.endsWith('SSL')
      ? (this.#tls.get(listener) ?? this.#tls.get(interBrokerListener) ?? null)
      : null
    if (tls === null && this.#secrets === null) return PLAIN
    const key = `${host}:${port}`
    if (this.#behind.delete(key)) return PLAIN
    const isController = listener === controllerListener
    const failed = (error?: Error): void => {
      if (this.#isTransition) this.#behind.add(key)
      if (isController && error !== undefined)
        this.#controllerFailure = `the handshake with controller ${key} failed: ${error.message}`
    }
    return { tls, greet: this.#greet(key, isController), failed }
  }

  /** Returns the security settings for Kafka requests to another broker. */
  connectionTo({ host, port }: NodeAddress): ConnectionSecurity & Pick<NodeSecurity, 'failed'> {
    const { interBrokerListener: listener, interBrokerProtocol: securityProtocol } = this.#options.layout
    const { tls, greet: greeting, failed } = this.securityTo({ host, port, listener, securityProtocol })
    return { tls: (tls as DialedTls | null)?.client ?? null, login: null, greet: greeting, failed }
  }

  #greet(key: string, isController: boolean): NodeSecurity['greet'] {
    if (this.#secrets === null) return null
    const secrets = isController ? this.#secrets.ofControllers : this.#secrets.ofBrokers
    const isOptional = isController && this.#secrets.isOptionalAtControllers
    return async (socket) => {
      // A broker and a controller can share an address although their lists differ in length.
      const index = (this.#secretIndexes.get(key) ?? 0) % secrets.length
      try {
        await greet(socket, { nodeId: this.#options.nodeId, secret: secrets[index]!, isOptional })
      } catch (error) {
        if (error instanceof GreetingError) this.#secretIndexes.set(key, index + 1)
        throw error
      }
    }
  }

  get #isTransition(): boolean {
    return this.#deps.configOf(this.#options.layout.interBrokerListener, null).kavkaSecurityTransition
  }

  get #listenersOfNodes(): readonly ListenerLayout[] {
    const { listeners, interBrokerListener } = this.#options.layout
    return listeners.filter(({ name, role }) => role === 'controller' || name === interBrokerListener)
  }

  #proofAt({ name, securityProtocol }: ListenerLayout): Proof {
    if (this.#secrets !== null) return 'secret'
    if (securityProtocol.startsWith('SASL')) return 'nobody'
    return securityProtocol === 'SSL' && this.#deps.configOf(name, null).sslClientAuth === 'required'
      ? 'certificate'
      : 'nothing'
  }

  /**
   * Any certificate is accepted if there is no authorizer, because Kafka then allows everything. The exception is a
   * setup that specifies which certificates belong to nodes.
   */
  #acceptsAnyCertificate(listener: string): boolean {
    return (
      this.#deps.hasClusterAction === null &&
      this.#options.superUsers.length === 0 &&
      this.#tls.get(listener)?.namesNode !== true
    )
  }

  /** Returns an error if the configuration prevents nodes from connecting to each other. */
  #problem(): string | null {
    const { nodeId, layout, voters } = this.#options
    const closed = this.#listenersOfNodes.find((listener) => this.#proofAt(listener) === 'nobody')
    if (closed === undefined || (layout.isBroker && voters.isAlone(nodeId))) return null
    return `listener ${closed.name} requires SASL authentication, but the nodes have no credentials: set the same kavka.cluster.secret on all nodes`
  }
}

function greetersOf({ ofBrokers, ofControllers }: ClusterSecrets): Record<ListenerLayout['role'], NodeGreeter> {
  const broker = new NodeGreeter(...ofBrokers)
  return { broker, controller: ofControllers.length === ofBrokers.length ? broker : new NodeGreeter(...ofControllers) }
}

async function readTls(
  layout: NodeLayout,
  deps: NodeTrustDeps,
): Promise<Result<ReadonlyMap<string, DialedTls>, string>> {
  const dialed = new Map<string, DialedTls>()
  const own = layout.listeners.map(({ name, securityProtocol }) => [name, securityProtocol] as const)
  const protocols = new Map([
    ...own,
    [layout.interBrokerListener, layout.interBrokerProtocol],
    [layout.controllerListener, layout.controllerProtocol],
  ])
  for (const [listener, protocol] of protocols) {
    if (!protocol.endsWith('SSL')) continue
    const config = deps.configOf(listener, null)
    const material = await loadTlsMaterial(config, { readFile: (path) => deps.fs.readFile(path), nameOf: (key) => key })
    const options = material.ok ? contextOptionsOf(material.value, config) : material
    if (!options.ok) return failure(`listener ${listener}: ${options.error}`)
    const identity = material.ok ? material.value.identity : null
    const expiresMs = identity === null ? null : expiryMsOf(identity.chain)
    const namesNode = identity !== null && nodeIdOf(new X509Certificate(identity.chain[0]!)) !== null
    dialed.set(listener, {
      expiresMs,
      namesNode,
      context: createSecureContext(options.value),
      checkServerIdentity: hostNameCheckOf(config),
      client: new ClientTls(config),
    })
  }
  return success(dialed)
}
