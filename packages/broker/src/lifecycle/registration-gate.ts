/**
 * Prevents a broker from applying metadata that predates its own registration.
 *
 * A restarted process replays the log or a snapshot, including images in which its previous incarnation leads
 * partitions. If the broker applied these images, it would become leader again with an outdated ISR, which might
 * contain only this broker. The broker could then treat its unflushed log tail as committed, or make followers truncate
 * their logs to match its wiped log. The controller removes the previous incarnation's leadership in the same batch as
 * the registration record. As in Kafka, the first image that the replicas see is therefore the one that contains this
 * record. Metadata below format level 5 is not applied either, because the broker would write newer formats.
 */
import { awaitsMigration, nodesAwaitedByMigration } from '@kavka/controller'
import type { Logger } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { MetadataChanges, MetadataImage, MetadataLoader, MetadataPublisher } from '@kavka/controller'

export interface RegistrationGateDependencies {
  readonly loader: Pick<MetadataLoader, 'addPublisher' | 'publishedImage'>
  /** Returns -1 until the registration succeeds. */
  brokerEpoch(): number
  voterIds(): readonly NodeId[]
  /** Receives the image that contains the registration, and every later image. */
  readonly publisher: MetadataPublisher
  readonly logger: Logger
}

const NOTHING_APPLIED = -1

export class RegistrationGate implements MetadataPublisher {
  readonly #deps: RegistrationGateDependencies
  #isOpen = false
  #loggedNodes = ''
  #appliedOffset = NOTHING_APPLIED

  constructor(dependencies: RegistrationGateDependencies) {
    this.#deps = dependencies
  }

  /** The offset of the latest record that the broker has applied. */
  get appliedOffset(): number {
    return this.#appliedOffset
  }

  /** Called for every image of this node. */
  publish(): void {
    this.openWhenRegistered()
  }

  /** The registration response may arrive after the image that contains the registration. */
  openWhenRegistered(): void {
    const { loader } = this.#deps
    const epoch = this.#deps.brokerEpoch()
    if (this.#isOpen || epoch < 0 || loader.publishedImage.offset < epoch) return
    if (awaitsMigration(loader.publishedImage)) return this.#logWait(loader.publishedImage)
    this.#isOpen = true
    loader.addPublisher({ publish: (...step) => this.#apply(...step) })
  }

  #logWait(image: MetadataImage): void {
    const nodes = nodesAwaitedByMigration(image, this.#deps.voterIds()).join(', ')
    if (nodes === this.#loggedNodes || nodes === '') return
    this.#loggedNodes = nodes
    this.#deps.logger.warn(
      { event: 'format-migration-waits' },
      `The broker stays fenced until the metadata is migrated to format level 5, which waits for nodes ${nodes} to start with this release. For a rolling upgrade, return to 0.7.0 and run \`kavka cluster upgrade --finalize\` first. If a controller is lost for good, start a node with its node.id and empty directories. Remove a lost broker with \`kafka-cluster unregister --bootstrap-controller HOST:PORT --id ID\``,
    )
  }

  #apply(image: MetadataImage, changes: MetadataChanges, previous: MetadataImage): void {
    this.#deps.publisher.publish(image, changes, previous)
    this.#appliedOffset = image.offset
  }
}
