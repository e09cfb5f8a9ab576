/** Assembles the registry of one node. */
import type { HttpService } from '@kavka/http'
import { RejectionLog } from '@kavka/kernel'
import { complete } from '@kavka/schemas'
import { callerRegistryOf, parsedSchemaOf } from './access/caller-registry.ts'
import { CallerSession } from './access/caller-session.ts'
import type { SessionDeps } from './access/caller-session.ts'
import { SchemaStore } from './log/schema-store.ts'
import { registerMetrics } from './registry-metrics.ts'
import type { RegistryNode, RegistryOptions } from './registry-node.ts'
import { errorAnswer, restRoutes } from './rest/rest-api.ts'
import type { CallerRegistry, ParsedSchema, RegistryCaller, RegistryResult, SchemaRegistry } from './schema-registry.ts'
import { usersOfId } from './state/queries.ts'
import type { RegistryState, StoredVersion } from './state/registry-state.ts'
import { resolveAlias } from './state/settings.ts'
import { contextOf, qualified } from './state/subject-name.ts'

export class BuiltInRegistry implements SchemaRegistry {
  readonly service: HttpService
  readonly #store: SchemaStore
  readonly #sessionDeps: SessionDeps

  constructor(options: RegistryOptions, node: RegistryNode) {
    const store = (this.#store = new SchemaStore(options, node))
    this.#sessionDeps = {
      store,
      logger: node.logger,
      auditLogger: node.auditLogger,
      denials: new RejectionLog({ logger: node.auditLogger, clock: node.scheduler }),
      writes: registerMetrics(options, node, store.follower),
      permissionsOf: (caller) => node.permissionsOf(caller),
    }
    this.service = {
      routes: restRoutes(options, (caller) => new CallerSession(caller, this.#sessionDeps)),
      errorAnswer,
      answerPeer: (payload) => store.answerPeer(payload),
      close: () => store.close(),
    }
  }

  /** The estimated heap usage of the loaded schemas. */
  get memoryBytes(): number {
    return this.#store.follower.current.state.bytes
  }

  get revision(): number {
    return this.#store.follower.revision
  }

  knownById(id: number, subject = ''): RegistryResult<ParsedSchema> | null {
    return this.#parsed(this.#known(id, subject))
  }

  knownByGuid(guid: string): RegistryResult<ParsedSchema> | null {
    return this.#parsed(this.#known(guid))
  }

  isSlowToParse(idOrGuid: number | string, subject = ''): boolean {
    const stored = this.#known(idOrGuid, subject)
    return stored !== undefined && this.#store.follower.current.parsed.isSlowToParse(stored)
  }

  async parse(idOrGuid: number | string): Promise<void> {
    const stored = this.#known(idOrGuid)
    if (stored !== undefined) await this.#store.parse(stored)
  }

  isRegistered(idOrGuid: number | string, name: string): boolean {
    const state = this.#state
    const subject = resolveAlias(state, qualified(name))
    const users =
      typeof idOrGuid === 'string' ? state.withGuid(idOrGuid.toLowerCase()) : state.withId(contextOf(subject), idOrGuid)
    return users.some((user) => user.subject === subject)
  }

  catchUp(): Promise<RegistryResult<void>> {
    return this.#store.follower.catchUp()
  }

  async problems(): Promise<readonly string[]> {
    const read = await this.catchUp()
    return read.ok ? this.#store.follower.current.problems : [`Failed to read the schemas: ${read.error.message}`]
  }

  as(caller: RegistryCaller): CallerRegistry {
    return callerRegistryOf(new CallerSession(caller, this.#sessionDeps))
  }

  get #state(): RegistryState {
    return this.#store.follower.current.state
  }

  #known(idOrGuid: number | string, subject = ''): StoredVersion | undefined {
    const state = this.#state
    if (typeof idOrGuid === 'string') return state.withGuid(idOrGuid.toLowerCase())[0]
    return usersOfId(state, idOrGuid, resolveAlias(state, qualified(subject)))[0]
  }

  #parsed(stored: StoredVersion | undefined): RegistryResult<ParsedSchema> | null {
    if (stored === undefined) return null
    return parsedSchemaOf(stored, complete(this.#store.follower.current.parsed.stored(stored)))
  }
}
