/**
 * The share groups whose settings a link follows. The links of other clusters read this list (`upstreams.ts`), so that
 * they do not copy those settings back.
 */
import type { KafkaClient } from '@kavka/client'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { MarkedNames } from './ledger.ts'
import { loopingGroups } from './upstreams.ts'

/** Use one instance for one round. */
export class FollowedGroups {
  readonly #ports: LinkPorts
  readonly #source: KafkaClient
  readonly #ledger: MarkedNames
  #looping: Promise<ReadonlySet<string>> | null = null

  constructor(ports: LinkPorts, link: LinkRecord, source: KafkaClient) {
    this.#ports = ports
    this.#source = source
    this.#ledger = new MarkedNames(ports, link, 'followed-group')
  }

  get ids(): string[] {
    return this.#ledger.entries
  }

  has(groupId: string): boolean {
    return this.#ledger.has(groupId)
  }

  /** Call it before reading the group's settings, because the source releases a group after its last change. */
  async isLooping(groupId: string): Promise<boolean> {
    return (await (this.#looping ??= loopingGroups(this.#ports, this.#source))).has(groupId)
  }

  /** Call it after reading the settings and before copying them. Returns false if the source has claimed the group. */
  async claim(groupId: string): Promise<boolean> {
    if (this.has(groupId)) return true
    if ((await loopingGroups(this.#ports, this.#source)).has(groupId)) return false
    await this.#ledger.add([groupId])
    return true
  }

  release(groupId: string): Promise<void> {
    return this.#ledger.remove([groupId])
  }
}
