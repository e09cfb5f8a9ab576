/** The runner's checks that copy nothing. They have their own connections, so that they cannot delay a round. */
import type { Acl } from '@kavka/client'
import { listed } from '@kavka/operations'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding, LinkRecord, LinkSync } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { brokerLimitFindings } from '../check/broker-limits.ts'
import { unselectedGroups } from '../check/unselected-groups.ts'
import type { UnselectedGroups } from '../check/unselected-groups.ts'
import { isWriteLock, writeLockFindings } from '../source/write-lock.ts'
import { topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf } from '../source/access-entries.ts'
import { Source } from '../source/source.ts'
import { Ledger } from '../sync/ledger.ts'
import { coversTopic } from '../sync/promoted-access.ts'
import { Verifier } from '../verify/verifier.ts'
import { endsAfterCutover, lateWritesAmong, storedLateWrites } from './late-writes.ts'

type Report = Pick<LinkSync, 'findings' | 'unselectedGroups' | 'lockedTopics' | 'lateWrites' | 'verification'>

const INTERVAL_MS = 10_000

export class SourceWatch {
  readonly verifier: Verifier
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #source: Source
  #findings: readonly LinkFinding[] = []
  #unselected: UnselectedGroups = []
  #locks: readonly Acl[] = []
  #last: Promise<unknown> = Promise.resolve()
  #dueMs = -Infinity

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#ports = ports
    this.#link = link
    this.#source = new Source(ports, link)
    this.verifier = new Verifier(ports, link, this.#source)
  }

  get report(): Report {
    return {
      findings: [...this.#findings, ...writeLockFindings(this.#locks)],
      unselectedGroups: this.#unselected,
      lockedTopics: this.#topicsIn('linked').filter((name) => this.#locks.some((acl) => coversTopic(acl, name))),
      lateWrites: storedLateWrites(this.#ports, this.#link),
      verification: this.verifier.report(),
    }
  }

  tick(): void {
    this.verifier.tick()
    if (this.#link.state !== 'paused' && this.#ports.scheduler.monotonicMs() >= this.#dueMs) void this.#round()
  }

  /** Reads the source after any survey in flight, which could otherwise store older facts later. */
  async survey(): Promise<void> {
    const result = this.#last.then(() => attempt(() => this.#survey()))
    this.#last = result
    const surveyed = await result
    if (!surveyed.ok) throw surveyed.error
  }

  close(): void {
    this.verifier.close()
    this.#source.close()
  }

  /** The last results stay while the source is unreachable. After a promotion, it may have been shut down for good. */
  async #round(): Promise<void> {
    this.#dueMs = Infinity
    const [linked, promoted] = [this.#topicsIn('linked'), this.#topicsIn('promoted')]
    if (linked.length > 0) await attempt(() => this.survey())
    await attempt(() => this.#findLateWrites(promoted))
    this.#dueMs = this.#ports.scheduler.monotonicMs() + INTERVAL_MS
  }

  async #survey(): Promise<void> {
    const { client } = this.#source
    await this.#source.reach()
    const [limits, acls, { groups, unread }] = await Promise.all([
      brokerLimitFindings(this.#ports, client),
      attempt(() => aclsOf(client)),
      unselectedGroups(this.#link, client, this.#topicsIn('linked')),
    ])
    const message = `Failed to check whether these groups, which do not match --groups, read linked topics: ${listed(unread)}`
    this.#findings = [...limits, ...(unread.length === 0 ? [] : [linkFinding('not-checked', 'groups', message)])]
    this.#unselected = groups
    if (acls.ok) this.#locks = acls.value?.filter(isWriteLock) ?? []
  }

  async #findLateWrites(promoted: readonly string[]): Promise<void> {
    const ends = await endsAfterCutover(this.#ports, this.#link, this.#source, promoted)
    const unread = storedLateWrites(this.#ports, this.#link).filter((stored) =>
      ends.some(
        ({ topic, partition, error }) => error !== null && topic === stored.topic && partition === stored.partition,
      ),
    )
    await new Ledger(this.#ports, this.#link, 'lateWrite').set([...unread, ...lateWritesAmong(ends)])
  }

  #topicsIn(wanted: 'linked' | 'promoted'): string[] {
    return topicsOf(this.#ports.image(), this.#link).flatMap(({ name, state }) => (state === wanted ? name : []))
  }
}
