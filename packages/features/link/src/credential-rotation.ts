/**
 * The runner encrypts the stored credentials again when the cluster secret changes, and for the first time after an
 * upgrade. That includes paused and ended links, which still need their source.
 */
import { runnerOf } from '@kavka/controller'
import type { TimerHandle } from '@kavka/kernel'
import type { LinkRecord } from '@kavka/protocol'
import { attempt } from './attempts.ts'
import { changeLink } from './link-metadata.ts'
import type { LinkPorts } from './link-ports.ts'
import { withEncryptedCredentials } from './source/stored-credentials.ts'

const RETRY_MS = 1_000

export class CredentialRotation {
  readonly #ports: LinkPorts
  /** The secrets of a node do not change while it runs, so each record needs one check. */
  readonly #checked = new WeakSet<LinkRecord>()
  #retry: TimerHandle | null = null

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  /** Call this for each new image, and at the stop. */
  check(): void {
    const { image, nodeId, stopped } = this.#ports
    if (stopped.count > 0) return this.#retry?.cancel()
    const unchecked = [...image().links.byId.values()].filter((link) => !this.#checked.has(link))
    if (unchecked.length === 0 || runnerOf(image()) !== nodeId) return
    for (const link of unchecked) void this.#encrypt(link)
  }

  async #encrypt(link: LinkRecord): Promise<void> {
    const ports = this.#ports
    this.#checked.add(link)
    const encrypted = withEncryptedCredentials(ports, link)
    if (encrypted === link) return
    const change = { kind: 'put', link: { ...encrypted, version: link.version + 1 } } as const
    const stored = await attempt(() => changeLink(ports, link.linkId, change))
    if (stored.ok)
      return ports.logger.info(
        { event: 'link-changed', link: link.name, action: 'encrypt' },
        `Encrypted the source credentials of cluster link ${link.name} with the current cluster secret. Older metadata files and their backups can still have the earlier form`,
      )
    if (ports.stopped.count > 0) return
    this.#retry?.cancel()
    this.#checked.delete(link)
    this.#retry = ports.scheduler.after(RETRY_MS, () => this.check())
  }
}
