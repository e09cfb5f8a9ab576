/** X9: an administrator who adds and removes users while the cluster is writable, and the checks of their copies. */
import { alterQuotas, createAcls, deleteAcls } from '@kavka/client'
import type { Acl, KafkaClient } from '@kavka/client'
import type { MetadataImage } from '@kavka/controller'
import { pickIfAny } from '../operator/operator-load.ts'
import type { Site } from './site.ts'

/** In the order of their creation. The DENY limits the ALLOW, so it is deleted last. */
const KINDS = ['DENY', 'ALLOW', 'quota'] as const
const USERS_MAX = 6
/** The standby's own user, which no administrator deletes. */
const LOCAL_USER = 'auditor'

type Kind = (typeof KINDS)[number]

export class LinkAccess {
  readonly #site: Site
  /** The committed entries, each as its user and its kind. */
  #entries = new Set<string>()
  readonly #deleted = new Set<string>()
  /** How often each entry has appeared. */
  readonly #creations = new Map<string, number>()
  readonly #deletedByLink = new Set<string>()
  /** The users that this cluster's administrator has changed. A request can take effect late, or twice. */
  readonly #requested = { created: new Set<string>(), deleted: new Set<string>() }
  /** The administrator's ALLOW has arrived after a reversed link deleted the DENY. */
  readonly #late = new Set<string>()
  readonly #unlimited = new Set<string>()

  constructor(site: Site) {
    this.#site = site
  }

  async run(): Promise<void> {
    const site = this.#site
    const random = site.cluster.world.random(`${site.name} access`)
    const isActive = (): boolean => !site.isStandby && !site.writeStops.has('settle')
    if (site.isStandby) await this.#change(LOCAL_USER, 'DENY', 'created')
    for (let count = 0; ; await site.sleep(4_000 * random.unit())) {
      const users = [...new Set(Array.from(this.#entries, userOf))].filter((user) => user !== LOCAL_USER).toSorted()
      const leaving = random.below(USERS_MAX) < users.length ? pickIfAny(random, users) : undefined
      const user = leaving ?? `${site.name}-${count++}`
      for (const kind of leaving === undefined ? KINDS : KINDS.toReversed())
        if (!isActive() || !(await this.#change(user, kind, leaving === undefined ? 'created' : 'deleted'))) break
    }
  }

  /** Judges the changes that this cluster's administrator has not requested. */
  observe(image: MetadataImage, other: LinkAccess): void {
    const { name, cluster } = this.#site
    const before = this.#entries
    const entries = (this.#entries = entriesOf(image))
    const wasReversed = [...image.links.byId.values()].some(({ isReversed }) => isReversed)
    for (const entry of [...before].filter((one) => !entries.has(one))) {
      this.#deleted.add(entry)
      if (this.#requested.deleted.has(userOf(entry))) continue
      this.#deletedByLink.add(entry)
      const hasCause = other.#deleted.has(entry) || (wasReversed && !other.#entries.has(entry))
      cluster.world.judge('X9 AccessDoesNotGoBack', hasCause, { name, deleted: entry })
    }
    for (const entry of entries.difference(before)) this.#creations.set(entry, (this.#creations.get(entry) ?? 0) + 1)
    for (const entry of [...entries].filter((one) => !before.has(one) && this.#deletedByLink.has(one))) {
      const hasCause = other.#entries.has(entry) || this.#requested.created.has(userOf(entry))
      cluster.world.judge('X9 AccessDoesNotGoBack', hasCause, { name, restored: entry })
    }
    for (const user of Array.from(entries, userOf).filter((one) => entries.has(`${one} ALLOW`))) {
      const isLimited = entries.has(`${user} DENY`)
      if (!isLimited) this.#unlimited.add(user)
      if (!before.has(`${user} ALLOW`) && !before.has(`${user} DENY`) && this.#deletedByLink.has(`${user} DENY`))
        this.#late.add(user)
      const isLateRequest =
        this.#requested.created.has(user) && (this.#late.has(user) || this.#deletedByLink.has(`${user} ALLOW`))
      const hasCause = isLateRequest || this.#requested.deleted.has(user) || other.#unlimited.has(user)
      cluster.world.judge('X9 DenialStaysInForce', isLimited || hasCause, { name, user })
    }
  }

  /** Returns a function that names a change that `source` has made by now, and that has not reached this cluster. */
  expectChangesOf(source: LinkAccess, withDeletions = true): () => string | undefined {
    const present = [...source.#entries]
    const deleted = [...source.#deleted].filter((entry) => withDeletions && !source.#entries.has(entry))
    // A late request can create an entry again, which is a later change.
    const creations = new Map(source.#creations)
    const isOwed = (entry: string): boolean => source.#creations.get(entry) === creations.get(entry)
    return () =>
      present
        .find((entry) => isOwed(entry) && source.#entries.has(entry) && !this.#entries.has(entry))
        ?.concat(' is missing') ??
      deleted.find((entry) => isOwed(entry) && this.#entries.has(entry))?.concat(' is not deleted')
  }

  async #change(user: string, kind: Kind, outcome: 'created' | 'deleted'): Promise<boolean> {
    const { commands, name } = this.#site
    const isCreation = outcome === 'created'
    this.#requested[outcome].add(user)
    await commands.withClient(`${name}: ${user} ${kind} ${outcome}`, (client) => alter(client, user, kind, isCreation))
    return this.#entries.has(`${user} ${kind}`) === isCreation
  }
}

function alter(client: KafkaClient, name: string, kind: Kind, isCreation: boolean): Promise<unknown> {
  if (kind === 'quota')
    return alterQuotas(client, [{ type: 'user', name }], [['producer_byte_rate', isCreation ? 1_000 : null]])
  const acl: Acl = {
    principal: `User:${name}`,
    host: '*',
    resourceType: 'TOPIC',
    resourceName: kind === 'DENY' ? 'salaries' : '*',
    patternType: 'LITERAL',
    operation: 'READ',
    permission: kind,
  }
  return (isCreation ? createAcls : deleteAcls)(client, [acl])
}

function entriesOf({ acls, clientQuotas }: MetadataImage): Set<string> {
  return new Set([
    ...Array.from(
      acls.byId.values(),
      ({ principal, resourceName }) => `${principal.replace('User:', '')} ${resourceName === '*' ? 'ALLOW' : 'DENY'}`,
    ),
    ...Array.from(clientQuotas.values(), ({ entity }) => `${entity.user} quota`),
  ])
}

function userOf(entry: string): string {
  return entry.split(' ')[0]!
}
