/** Looks up brokers in this broker's metadata image. */
import type { MetadataImage } from '@kavka/controller'
import { emptyImage, hasOnlineDirectory, isAvoided, isDemoted } from '@kavka/controller'
import type { NodeId, Uuid } from '@kavka/protocol'
import type { LeaderAddress } from '../ports.ts'

export class BrokerDirectory {
  readonly #listener: string
  #image: MetadataImage = emptyImage

  /** `listener` is `inter.broker.listener.name`. */
  constructor({ listener }: { readonly listener: string }) {
    this.#listener = listener
  }

  get image(): MetadataImage {
    return this.#image
  }

  update(image: MetadataImage): void {
    this.#image = image
  }

  /**
   * Returns true if the broker can join an ISR: it is unfenced, not shutting down, and has this broker epoch (KIP-841,
   * KIP-903).
   */
  isEligible(id: NodeId, brokerEpoch: number): boolean {
    const broker = this.#image.brokers.get(id)
    if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false
    return brokerEpoch === broker.epoch
  }

  hasOnlineDirectory(id: NodeId, directory: Uuid): boolean {
    const broker = this.#image.brokers.get(id)
    return broker !== undefined && hasOnlineDirectory(broker, directory)
  }

  isRegistered(id: NodeId): boolean {
    return this.#image.brokers.has(id)
  }

  isAlive(id: NodeId): boolean {
    return this.#image.brokers.get(id)?.fenced === false
  }

  isDemoted(id: NodeId): boolean {
    return isDemoted(this.#image, id)
  }

  /** Whether the broker is demoted or in maintenance. */
  isAvoided(id: NodeId): boolean {
    return isAvoided(this.#image, id)
  }

  brokerEpochOf(id: NodeId): number {
    return this.#image.brokers.get(id)?.epoch ?? -1
  }

  rackOf(id: NodeId): string | null {
    return this.#image.brokers.get(id)?.rack ?? null
  }

  /** Null while the broker is not registered. */
  addressOf(id: NodeId): LeaderAddress | null {
    const endpoints = this.#image.brokers.get(id)?.endpoints ?? []
    if (endpoints.length === 0) return null
    const expected = endpoints.find(({ listener }) => listener === this.#listener) ?? null
    return { id, expected, others: endpoints.filter((endpoint) => endpoint !== expected) }
  }
}
