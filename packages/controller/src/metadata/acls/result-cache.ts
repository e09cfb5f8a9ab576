/** The authorizer's recent results. Clients access the same topics repeatedly, and one request can name thousands. */
import type { Acls } from './acls-part.ts'
import type { AclOperation, AclResource, AclResourceType } from './operations.ts'

const BYTES_MAX = 4 * 1024 * 1024
/** Estimates, without the characters of the key. */
const RESULT_BYTES = 64
const SCOPE_BYTES = 256

interface Client {
  readonly principal: string
  readonly host: string
}

/** The results for one client, operation and resource type. */
interface Scope extends Client {
  readonly operation: AclOperation
  readonly type: AclResourceType
  readonly byName: Map<string, boolean>
}

export class ResultCache {
  readonly #byScope = new Map<string, Map<string, boolean>>()
  #acls: Acls | null = null
  #bytes = 0
  /** The scope of the last `get`. The checks of one request are consecutive. */
  #last: Scope | null = null

  /** Clears the cache first if the ACLs have changed or the cache is full. */
  get(acls: Acls, client: Client, operation: AclOperation, { type, name }: AclResource): boolean | undefined {
    if (this.#acls !== acls || this.#bytes > BYTES_MAX) {
      this.#byScope.clear()
      this.#acls = acls
      this.#bytes = 0
      this.#last = null
    }
    const { principal, host } = client
    const last = this.#last
    if (last?.principal === principal && last.host === host && last.operation === operation && last.type === type)
      return last.byName.get(name)
    const byName = this.#byScope.getOrInsertComputed(`${operation} ${type} ${host} ${principal}`, this.#newScope)
    this.#last = { principal, host, operation, type, byName }
    return byName.get(name)
  }

  /** Stores the result that the last `get` has missed. */
  add(name: string, isAllowed: boolean): void {
    this.#last!.byName.set(name, isAllowed)
    this.#bytes += RESULT_BYTES + name.length
  }

  readonly #newScope = (key: string): Map<string, boolean> => {
    this.#bytes += SCOPE_BYTES + key.length
    return new Map()
  }
}
