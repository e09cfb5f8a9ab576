/** Looks up offsets in the committed manifest of a partition, while its leader may replace that manifest. */
import { failure, success } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import { isLost } from '../bucket/bucket.ts'
import type { Outcome } from '../bucket/bucket.ts'
import { manifestName } from '../bucket/layout.ts'
import { isChunk } from '../manifest/manifest.ts'
import type { ManifestContent, ManifestNode, PageContent } from '../manifest/manifest.ts'
import type { CheckContext, LostObject } from './check-context.ts'

const ATTEMPTS_MAX = 10
const DOCUMENTS_MAX = 64

/** The nodes from the root to the first chunk that ends after an offset. */
export interface ManifestPath {
  /** The state whose manifest has this path. */
  readonly state: TierPartition | null
  readonly obsolete: readonly string[]
  readonly nodes: readonly ManifestNode[]
  /** The unreadable manifest or page at which the path ends early. */
  readonly lost: LostObject | null
}

export class LiveManifest {
  readonly #context: CheckContext
  readonly #prefix: string
  readonly #current: () => TierPartition | null
  /** The broker's own cache could hide a lost object. Least recently used first. */
  readonly #documents = new Map<string, Outcome<object>>()
  readonly #confirmed = new Set<string>()
  state: TierPartition | null

  constructor(context: CheckContext, prefix: string, current: () => TierPartition | null) {
    this.#context = context
    this.#prefix = prefix
    this.#current = current
    this.state = current()
  }

  /**
   * Moves to the newest state. A leader deletes an object only after a state without it is committed, so an object that
   * was missing before this call and is still used after it is lost.
   */
  async refresh(): Outcome<void> {
    const caughtUp = await this.#context.catchUp()
    this.state = this.#current()
    return caughtUp
  }

  async pathTo(offset: number): Outcome<ManifestPath> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const path = await this.#descend(offset)
      const lost = path.ok ? path.value.lost : null
      if (lost === null || this.#confirmed.has(lost.name)) return path
      const refreshed = await this.refresh()
      if (!refreshed.ok) return refreshed
      this.#confirmed.add(lost.name)
    }
    const message = `Each manifest under ${this.#prefix} was replaced before it could be read. Check that every broker uses the same bucket`
    return failure({ kind: 'unavailable', message })
  }

  async #descend(offset: number): Outcome<ManifestPath> {
    const { state } = this
    const nodes: ManifestNode[] = []
    if (state === null || state.manifestVersion === 0) return success({ state, obsolete: [], nodes, lost: null })
    const manifest = await this.#read<ManifestContent>(manifestName(state))
    const obsolete = manifest.ok ? manifest.value.obsolete : []
    let read: Awaited<Outcome<PageContent>> = manifest
    while (read.ok) {
      const node: ManifestNode | undefined = read.value.nodes.find(({ endOffset }) => endOffset > offset)
      if (node !== undefined) nodes.push(node)
      if (node === undefined || isChunk(node)) return success({ state, obsolete, nodes, lost: null })
      read = await this.#read<PageContent>(node.name)
    }
    if (!isLost(read.error)) return read
    const { name, startOffset, endOffset } = nodes.at(-1) ?? { ...state, name: manifestName(state) }
    const problem = read.error.kind === 'corrupt' ? 'corrupt' : 'missing'
    const content = nodes.length === 0 ? 'manifest' : 'page'
    return success({ state, obsolete, nodes, lost: { name, problem, content, startOffset, endOffset } })
  }

  #read<T extends object>(name: string): Outcome<T> {
    const document = this.#documents.get(name) ?? this.#context.bucket.uncachedJson(this.#prefix + name)
    this.#documents.delete(name)
    this.#documents.set(name, document)
    if (this.#documents.size > DOCUMENTS_MAX) this.#documents.delete(this.#documents.keys().next().value!)
    return document as Outcome<T>
  }
}
