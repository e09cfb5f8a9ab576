import { isDeepStrictEqual } from 'node:util'
import { Signal } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { LogIdentity } from '../raft/messages.ts'
import { VoterSet } from '../raft/quorum.ts'
import type { VoterEndpoint, VotersRecord } from '../raft/voters-record.ts'

export interface VoterDirectoryOptions<Address> {
  /** Selects the endpoint of a voter that this node connects to. */
  readonly addressIn?: (endpoints: readonly VoterEndpoint[]) => Address | undefined
  /** Addresses of controllers whose IDs are unknown (`controller.quorum.bootstrap.servers`). */
  readonly bootstrap?: readonly Address[]
}

interface QuorumProgress {
  readonly epoch: number
  readonly isLeader: boolean
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly voterIds: readonly NodeId[]
}

const FORMER_ADDRESSES_MAX = 16

/**
 * The voters of the metadata quorum and their addresses. All components of a node read this one object. It starts with
 * the configured voters. The quorum driver then keeps it equal to the latest `voters` entry, and discovery adds
 * addresses that the log lacks.
 */
export class VoterDirectory<Address> {
  /** This node's metadata log, for nodes that ask before they join. The quorum driver sets it. */
  log: LogIdentity | undefined
  /** This node's place in the quorum, for nodes whose log is corrupt. The quorum driver sets it. */
  progress: () => QuorumProgress | null = () => null
  readonly #changes = new Signal()
  readonly #addressIn: VoterDirectoryOptions<Address>['addressIn']
  readonly #configured: readonly Address[]
  readonly #hasBootstrap: boolean
  #addresses: ReadonlyMap<NodeId, Address>
  #set: VoterSet
  #record: VotersRecord | null = null
  /** Addresses at which discovery found a node. They take precedence, because a recorded address may be stale. */
  readonly #reached = new Map<NodeId, Address>()
  /** Addresses of former voters, and addresses that other nodes reported. */
  readonly #reported = new Map<NodeId, Address>()
  #former: readonly Address[] = []
  #contacts: readonly NodeId[] = []

  constructor(addresses: ReadonlyMap<NodeId, Address>, options: VoterDirectoryOptions<Address> = {}) {
    this.#addresses = addresses
    this.#set = new VoterSet([...addresses.keys()])
    this.#addressIn = options.addressIn
    this.#hasBootstrap = (options.bootstrap?.length ?? 0) > 0
    this.#configured = [...addresses.values(), ...(options.bootstrap ?? [])]
  }

  /** Empty on a joining node that does not know the voters yet. */
  get set(): VoterSet {
    return this.#set
  }

  /** The latest `voters` entry, or null if the quorum is static. */
  get record(): VotersRecord | null {
    return this.#record
  }

  /** The configured or recorded addresses of the voters. */
  get addresses(): ReadonlyMap<NodeId, Address> {
    return this.#addresses
  }

  /** Whether the configured list of voters is all that this node has. Discovery could then add nothing. */
  get isStatic(): boolean {
    return this.#record === null && !this.#hasBootstrap && this.#addresses.size === this.#set.ids.length
  }

  /** Whether this node is the only controller that it knows of. */
  isAlone(id: NodeId): boolean {
    return this.#set.isOnly(id) || (this.#set.ids.length === 0 && !this.#hasBootstrap)
  }

  /** The nodes that discovery has found recently. */
  get contacts(): readonly NodeId[] {
    return this.#contacts
  }

  /** Every address at which a controller may be listening. There may be duplicates. */
  get candidates(): readonly Address[] {
    const known = [this.#addresses, this.#reached, this.#reported].flatMap((addresses) => [...addresses.values()])
    return [...known, ...this.#configured, ...this.#former]
  }

  /** The best known address of a controller, which need not be a voter. */
  addressOf(id: NodeId): Address | undefined {
    return this.#reached.get(id) ?? this.#addresses.get(id) ?? this.#reported.get(id)
  }

  addressIn(endpoints: readonly VoterEndpoint[]): Address | undefined {
    return this.#addressIn?.(endpoints)
  }

  /** Sets the addresses of a static quorum. */
  replace(addresses: ReadonlyMap<NodeId, Address>): void {
    this.#update(addresses, new VoterSet([...addresses.keys()]))
  }

  /** Follows the log. Without a record, the static voters in `set` keep their known addresses. */
  adopt(record: VotersRecord | null, set: VoterSet): void {
    const addresses = new Map<NodeId, Address>()
    for (const id of set.ids) {
      const endpoints = record?.voters.find((voter) => voter.id === id)?.endpoints ?? []
      const address = this.addressIn(endpoints) ?? this.#addresses.get(id)
      if (address !== undefined) addresses.set(id, address)
    }
    this.#record = record
    // A single voter may be this node's former disk, so the contacts may be the only way to the leader.
    if (set.ids.length > 1) this.#contacts = []
    this.#update(addresses, set)
  }

  /** Records that node `id` responded at the address. */
  noteReached(id: NodeId, address: Address): void {
    this.#reached.set(id, address)
    this.#addContact(id)
    this.#changes.notify()
  }

  /** Records that the address did not respond as the node that was reached there before. */
  noteUnreachable(address: Address): void {
    for (const [id, reached] of this.#reached) {
      if (!isDeepStrictEqual(reached, address)) continue
      this.#reached.delete(id)
      this.#reported.getOrInsert(id, reached)
      this.#changes.notify()
    }
  }

  /** Records the address that another node knows for a voter. */
  noteReported(id: NodeId, address: Address): void {
    this.#reported.set(id, address)
    this.#addContact(id)
  }

  /** Calls `listener` after each change. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void {
    return this.#changes.subscribe(listener)
  }

  #addContact(id: NodeId): void {
    if (!this.#contacts.includes(id)) this.#contacts = [...this.#contacts, id]
  }

  #update(addresses: ReadonlyMap<NodeId, Address>, set: VoterSet): void {
    for (const [id, address] of this.#addresses) {
      // A removed leader still leads until its removal is committed.
      if (!addresses.has(id)) this.#reported.set(id, address)
      else if (!isDeepStrictEqual(addresses.get(id), address))
        this.#former = [...this.#former, address].slice(-FORMER_ADDRESSES_MAX)
    }
    this.#addresses = addresses
    this.#set = set
    this.#changes.notify()
  }
}
