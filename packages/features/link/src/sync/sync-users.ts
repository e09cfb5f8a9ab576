/**
 * Copies the SCRAM users of a Kavka source, as a part of the ACLs. It names the users that it cannot copy.
 */
import { exportedUser, fingerprintOf } from '@kavka/controller'
import type { ExportedUser } from '@kavka/controller'
import { failure } from '@kavka/kernel'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding, LinkRecord } from '@kavka/protocol'
import { attempt, chunksOf } from '../attempts.ts'
import { changeLink } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { sourceUsersOf, staticCredentialsOf } from '../source/access-entries.ts'
import { ExportedUsers } from '../source/exported-users.ts'
import type { UserExport } from '../source/exported-users.ts'
import type { Source } from '../source/source.ts'
import { ENTRIES_PER_REQUEST, Ledger } from './ledger.ts'
import { lostTopics } from './lost-topics.ts'
import { refuseLoop } from './upstreams.ts'

const LOCAL =
  'they are local users of this cluster. The link copies such a user if you delete it here, unless it is a super user'

export class UserSync {
  /** The source's users that this cluster lacks. Null if the source does not list them. */
  missing: readonly string[] | null = null
  findings: readonly LinkFinding[] = []
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #ledger: Ledger<'user'>
  readonly #exported = new ExportedUsers()

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#ports = ports
    this.#link = link
    this.#ledger = new Ledger(ports, link, 'user')
  }

  /** The error says why the link cannot copy the users. */
  async readSource(source: Source): ReturnType<ExportedUsers['read']> {
    if (!this.#link.copiesAcls) return failure('the link has --no-acls')
    return this.#exported.read(source)
  }

  /** Never rejects, because a failure must not hold back the ACLs. */
  async run(source: Source, hasCopiedAcls: boolean): Promise<void> {
    const copied = await attempt(async () => {
      const theirs = await this.readSource(source)
      if (theirs.ok) await this.#copy(source, theirs.value, hasCopiedAcls)
      return theirs
    })
    const theirs = copied.ok ? copied.value : failure(copied.error.message)
    const described = await attempt(() => sourceUsersOf(this.#ports, source.client))
    this.missing = described.ok ? (described.value?.missing ?? null) : null
    if (!described.ok || described.value === null) return
    const equal = new Set(
      theirs.ok ? theirs.value.users.filter((one) => this.#isEqual(one)).map(({ name }) => name) : [],
    )
    const cause = theirs.ok ? LOCAL : theirs.error
    await attempt(() => this.#nameDifferences(new Set(described.value!.mechanisms.keys()), equal, cause))
  }

  async #copy(source: Source, { users: theirs, formerCopies }: UserExport, mayCreate: boolean): Promise<void> {
    const [ports, link] = [this.#ports, this.#link]
    const names = new Set(theirs.map(({ name }) => name))
    const owned = this.#ownedNames(link.isReversed ? formerCopies : [])
    const deleted = [...owned.difference(names)].map((name) => ({ name, credentials: [] }))
    const isDue = (user: ExportedUser): boolean =>
      this.#isEqual(user)
        ? !this.#ledger.has(this.#entryOf(user.name))
        : owned.has(user.name) || (mayCreate && !ports.image().scram.has(user.name))
    const due = await this.#exceptReserved([...theirs, ...deleted].filter(isDue))
    if (due.length === 0) return
    await refuseLoop(ports, link, source.client, 'acls')
    // Equal keys show that one cluster has copied the user from the other, as before a reversal.
    const adopted = due.filter((user) => this.#isEqual(user) || owned.has(user.name))
    await this.#ledger.add(adopted.map(({ name }) => this.#entryOf(name)).filter((one) => !this.#ledger.has(one)))
    // A source that has lost its disks can return without users.
    const mayDelete = deleted.length > 0 && (await lostTopics(ports, link, source)).isIntact
    const changed = due.filter((user) => !this.#isEqual(user) && (user.credentials.length > 0 || mayDelete))
    for (const users of chunksOf(changed, ENTRIES_PER_REQUEST)) {
      await changeLink(ports, link.linkId, { kind: 'users', users })
      ports.logger.info(
        { event: 'link-changed', link: link.name, action: 'users' },
        `Cluster link ${link.name} has copied the creation, password change or deletion of these users: ${users.map(({ name }) => name).join(', ')}`,
      )
    }
  }

  /** The users that any link has copied from or to this source, and that nobody has changed here since. */
  #ownedNames(copiedToSource: UserExport['formerCopies']): Set<string> {
    const links = [...this.#ports.image().links.byId.values()]
    const entries = links
      .filter(({ sourceClusterId }) => sourceClusterId === this.#link.sourceClusterId)
      .flatMap((link) => new Ledger(this.#ports, link, 'user').entries)
    return new Set(
      [...entries, ...copiedToSource].flatMap(({ name, fingerprint }) =>
        fingerprint !== '' && fingerprint === this.#entryOf(name).fingerprint ? name : [],
      ),
    )
  }

  /** The source must not decide who can log in as a super user or as a node of this cluster. */
  async #exceptReserved(users: readonly ExportedUser[]): Promise<ExportedUser[]> {
    const { config, local } = this.#ports
    const ordinary = users.filter(({ name }) => !config().superUsers.includes(`User:${name}`))
    const names = ordinary.map(({ name }) => name)
    const inSettings = new Set((await staticCredentialsOf(local, names)).map(({ user }) => user))
    return ordinary.filter(({ name }) => !inSettings.has(name))
  }

  async #nameDifferences(theirs: ReadonlySet<string>, equal: ReadonlySet<string>, cause: string): Promise<void> {
    const { scram } = this.#ports.image()
    // A reversed link cannot always tell which users its source has deleted. The next reversal would copy them back.
    const known = this.#link.isReversed ? scram.keys() : this.#ledger.entries.map(({ name }) => name)
    const shared = [...new Set([...theirs, ...known])].filter((name) => scram.has(name))
    const differing = shared.filter((name) => !equal.has(name)).toSorted()
    const texts = [
      [
        differing.filter((name) => theirs.has(name)),
        'These users can have another password than in the source',
        'Check that their clients can authenticate here',
      ],
      [
        differing.filter((name) => !theirs.has(name)),
        'The source lacks these users, but they can log in here',
        'Delete the ones that must have no access',
      ],
    ] as const
    this.findings = texts
      .filter(([names]) => names.length > 0)
      .map(([names, text, advice]) =>
        linkFinding(
          'users-differ',
          'users',
          `${text}: ${names.join(', ')}. The link does not change them, because ${cause}. ${advice}`,
        ),
      )
    await this.#ledger.set(
      shared.map((name) => (this.#ledger.has(this.#entryOf(name)) ? this.#entryOf(name) : { name, fingerprint: '' })),
    )
  }

  #isEqual(user: ExportedUser): boolean {
    return fingerprintOf(user) === this.#entryOf(user.name).fingerprint
  }

  #entryOf(name: string) {
    return { name, fingerprint: fingerprintOf(exportedUser(this.#ports.image().scram, name)) }
  }
}
