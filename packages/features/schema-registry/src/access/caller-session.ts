/** The operations of one caller, with ACL checks and audit records. The REST API and `CallerRegistry` share them. */
import { success } from '@kavka/kernel'
import type { CounterFamily, Logger, RejectionLog } from '@kavka/kernel'
import type { ArgumentsOf, CommandName, Registered, ResultOf, Submission } from '../decisions/command.ts'
import type { Verdict } from '../decisions/compatibility.ts'
import { verdictOn } from '../decisions/dry-run.ts'
import { lookUp } from '../decisions/lookup.ts'
import { changesTags, retagged, tagged } from '../decisions/tagging.ts'
import type { Retagging, Tagging } from '../decisions/tagging.ts'
import type { SchemaStore } from '../log/schema-store.ts'
import type { CallerPermissions, Operation } from '../registry-node.ts'
import type { RegistryCaller, RegistryResult } from '../schema-registry.ts'
import { rejected, schemaNotFound } from '../state/errors.ts'
import { findVersion, usersOfId } from '../state/queries.ts'
import type { Contents, Outcome, VersionNumber } from '../state/queries.ts'
import type { StoredVersion } from '../state/registry-state.ts'
import { resolveAlias } from '../state/settings.ts'
import { contextOf, qualified, splitSubject } from '../state/subject-name.ts'
import { SubjectAccess } from './subject-access.ts'

export interface SessionDeps {
  readonly store: SchemaStore
  readonly logger: Logger
  readonly auditLogger: Logger
  readonly denials: RejectionLog
  readonly writes: CounterFamily
  permissionsOf(caller: RegistryCaller): CallerPermissions
}

type SubjectQuery<Value> = (contents: Contents, subject: string) => Outcome<Value>

export class CallerSession {
  readonly access: SubjectAccess
  readonly store: SchemaStore
  readonly #deps: SessionDeps
  readonly #audited: { readonly principal: string; readonly host: string; readonly request: string }

  constructor(caller: RegistryCaller, deps: SessionDeps) {
    const audited = { principal: `User:${caller.principal.name}`, host: caller.host, request: 'SchemaRegistry' }
    this.#audited = audited
    this.#deps = deps
    this.store = deps.store
    this.access = new SubjectAccess(audited.principal, deps.permissionsOf(caller), (lacked) =>
      deps.denials.write({ ...audited, lacked: [lacked] }, 'refused'),
    )
  }

  /** The query receives the subject that the name stands for. */
  readSubject<Value>(name: string, query: SubjectQuery<Value>): Promise<RegistryResult<Value>> {
    return this.store.read((contents) => this.#onSubject(contents, name, query))
  }

  version(name: string, version: VersionNumber, includesDeleted: boolean): Promise<RegistryResult<StoredVersion>> {
    const query = (contents: Contents): Outcome<StoredVersion> =>
      this.#onSubject(contents, name, ({ state }, subject) => findVersion(state, subject, version, includesDeleted))
    // A deserializer reads the versions that a schema references.
    return version === 'latest' ? this.store.read(query) : this.store.readKnown(query)
  }

  /** The versions with this ID or guid that the caller may read. There is at least one. */
  usersOf(idOrGuid: number | string, subject?: string): Promise<RegistryResult<readonly StoredVersion[]>> {
    return this.store.readKnown(({ state }) => {
      const all =
        typeof idOrGuid === 'string'
          ? state.withGuid(idOrGuid.toLowerCase())
          : usersOfId(state, idOrGuid, subject && resolveAlias(state, subject)).filter(
              (user) => !state.isShadowed(user),
            )
      if (all.length === 0) return schemaNotFound(idOrGuid)
      const readable = all.filter((user) => this.access.mayRead(user.subject))
      return readable.length > 0 ? success(readable) : this.access.denied(`Describe on a subject of schema ${idOrGuid}`)
    })
  }

  versionWithId(name: string, id: number): Promise<RegistryResult<StoredVersion>> {
    return this.store.readKnown((contents) =>
      this.#onSubject(contents, name, ({ state }, subject) => {
        const found = usersOfId(state, id, subject).findLast(
          (user) => splitSubject(user.subject).name === splitSubject(subject).name && !state.isShadowed(user),
        )
        return found
          ? success(found)
          : rejected('SCHEMA_NOT_FOUND', `Schema ${id} is not registered under subject ${subject}`)
      }),
    )
  }

  lookUp(submission: Submission, includesDeleted: boolean): Promise<RegistryResult<StoredVersion>> {
    return this.store.readKnown((contents) =>
      this.#onSubject(contents, submission.subject, (_, subject) => {
        const allowed = this.#checkReferences({ ...submission, subject })
        return allowed.ok ? lookUp(contents, { ...submission, subject }, includesDeleted) : allowed
      }),
    )
  }

  /** Without a version, the check is the one that a registration would make. */
  checkCompatibility(given: Submission, version: VersionNumber | null): Promise<RegistryResult<Verdict>> {
    return this.readSubject(given.subject, (contents, subject) => {
      const submission = { ...given, subject }
      const allowed = this.#checkReferences(submission)
      return allowed.ok ? verdictOn(contents, submission, version) : allowed
    })
  }

  /** Applies the tag fields of a request to its schema. */
  async withTags(given: Submission, tagging: Tagging): Promise<RegistryResult<Submission>> {
    if (!changesTags(tagging)) return success(given)
    const result = await this.readSubject(given.subject, (contents, subject) => {
      const allowed = this.#checkReferences({ ...given, subject })
      return allowed.ok ? tagged(contents, { ...given, subject }, tagging) : allowed
    })
    return result.ok ? success({ ...result.value, subject: given.subject }) : result
  }

  async retag(name: string, version: VersionNumber, request: Retagging): Promise<RegistryResult<Registered>> {
    const submission = await this.readSubject(name, (contents, subject) =>
      retagged(contents, subject, version, request),
    )
    return submission.ok ? this.register({ ...submission.value, subject: name }) : submission
  }

  async register(given: Submission): Promise<RegistryResult<Registered>> {
    const subject = await this.#resolved(given.subject)
    if (!subject.ok) return subject
    const submission = { ...given, subject: subject.value }
    const allowed = this.access.check('Write', submission.subject)
    const mayRefer = allowed.ok ? this.#checkReferences(submission) : allowed
    if (!mayRefer.ok) return mayRefer
    // A chosen ID affects all subjects of the context: it could use up the remaining IDs.
    const mayImport = given.id === undefined ? mayRefer : this.access.checkCluster()
    const registered = await this.#write('register', submission, mayImport, ({ stored }) => {
      return `subject ${stored.subject} version ${stored.version} registered with ID ${stored.id}`
    })
    if (registered.ok && registered.value.warnings.length > 0)
      this.#deps.logger.warn(
        { subject: submission.subject, warnings: registered.value.warnings },
        `Version ${registered.value.stored.version} of subject ${submission.subject} is compatible, but changes values`,
      )
    return registered
  }

  async deleteVersion(given: ArgumentsOf<'deleteVersion'>): Promise<RegistryResult<number>> {
    const subject = await this.#resolved(given.subject)
    if (!subject.ok) return subject
    const allowed = this.access.check('Delete', subject.value)
    return this.#write('deleteVersion', { ...given, subject: subject.value }, allowed, (version) => {
      return `subject ${subject.value} version ${version} ${deletion(given)}`
    })
  }

  async deleteSubject(given: ArgumentsOf<'deleteSubject'>): Promise<RegistryResult<number[]>> {
    const subject = await this.#resolved(given.subject)
    if (!subject.ok) return subject
    const allowed = this.access.check('Delete', subject.value)
    return this.#write('deleteSubject', { ...given, subject: subject.value }, allowed, () => {
      return `subject ${subject.value} ${deletion(given)}`
    })
  }

  changeSetting<Name extends 'setConfig' | 'deleteConfig' | 'setMode' | 'deleteMode'>(
    name: Name,
    given: ArgumentsOf<Name> & { readonly subject: string },
  ): Promise<RegistryResult<ResultOf<Name>>> {
    const allowed = this.checkSetting('AlterConfigs', given.subject)
    return this.#write(name, given, allowed, () => `${name} ${JSON.stringify(given).slice(0, 1_000)}`)
  }

  deleteContext(context: string): Promise<RegistryResult<null>> {
    return this.#write('deleteContext', { context }, this.access.checkCluster(), () => `context ${context} deleted`)
  }

  /** Every user may read the settings of a context, but only an administrator may change them. */
  checkSetting(operation: Extract<Operation, 'Describe' | 'AlterConfigs'>, scope: string): RegistryResult<void> {
    if (splitSubject(scope).name !== '') return this.access.check(operation, scope)
    return operation === 'Describe' ? success(undefined) : this.access.checkCluster()
  }

  #onSubject<Value>(contents: Contents, name: string, query: SubjectQuery<Value>): Outcome<Value> {
    const subject = resolveAlias(contents.state, name)
    const allowed = this.access.check('Describe', subject)
    return allowed.ok ? query(contents, subject) : allowed
  }

  #resolved(name: string): Promise<RegistryResult<string>> {
    return this.store.readKnown(
      ({ state }) => success(resolveAlias(state, name)),
      (subject) => this.store.follower.current.state.versions(subject).length > 0,
    )
  }

  /** Error messages and `format=resolved` reveal the referenced schemas. */
  #checkReferences({ subject, references }: Submission): RegistryResult<void> {
    const hidden = references
      .map((to) => qualified(to.subject, contextOf(subject)))
      .find((to) => !this.access.mayRead(to))
    return hidden === undefined ? success(undefined) : this.access.check('Describe', hidden)
  }

  async #write<Name extends CommandName>(
    name: Name,
    given: ArgumentsOf<Name>,
    allowed: RegistryResult<void>,
    describe: (result: ResultOf<Name>) => string,
  ): Promise<RegistryResult<ResultOf<Name>>> {
    const written = allowed.ok ? await this.store.write({ name, arguments: given }) : allowed
    const outcome = written.ok ? (written.value.hasChanged ? 'changed' : 'unchanged') : String(written.error.code)
    this.#deps.writes.child(name, outcome).add()
    if (!written.ok) return written
    const { result, hasChanged } = written.value
    if (hasChanged) this.#deps.auditLogger.info({ ...this.#audited, changed: [describe(result)] }, 'changed')
    return success(result)
  }
}

function deletion({ permanent }: { readonly permanent: boolean }): string {
  return permanent ? 'permanently deleted' : 'soft-deleted'
}
