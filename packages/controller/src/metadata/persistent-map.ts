import { assert } from '@kavka/kernel'

/**
 * An immutable map (hash array mapped trie, Bagwell 2001). `set` and `delete` copy only a path of O(log32 n) small
 * nodes, so updating an image with 100,000 topics takes microseconds. Iteration is in hash order, which is the same for
 * equal contents.
 */
export class PersistentMap<K extends string | number, V> implements ReadonlyMap<K, V> {
  static readonly #empty = new PersistentMap<never, never>({ kind: 'branch', bitmap: 0, children: [] }, 0)

  readonly size: number
  readonly #root: Branch<K, V>

  private constructor(root: Branch<K, V>, size: number) {
    this.#root = root
    this.size = size
  }

  static empty<K extends string | number, V>(): PersistentMap<K, V> {
    return PersistentMap.#empty as unknown as PersistentMap<K, V>
  }

  /** Builds a map without the copying of repeated `set` calls. The keys must be distinct. */
  static of<K extends string | number, V>(entries: Iterable<readonly [K, V]>): PersistentMap<K, V> {
    const leaves = Array.from(entries, ([key, value]) => leafOf(hashOf(key), key, value, null))
    return new PersistentMap(branchOf(leaves, 0), leaves.length)
  }

  get(key: K): V | undefined {
    return this.#find(key, hashOf(key))?.value
  }

  has(key: K): boolean {
    return this.#find(key, hashOf(key)) !== undefined
  }

  set(key: K, value: V): PersistentMap<K, V> {
    const hash = hashOf(key)
    const grown = this.#find(key, hash) === undefined ? 1 : 0
    return new PersistentMap(insertIntoBranch(this.#root, 0, leafOf(hash, key, value, null)), this.size + grown)
  }

  delete(key: K): PersistentMap<K, V> {
    const hash = hashOf(key)
    if (this.#find(key, hash) === undefined) return this
    const root = removeFromBranch(this.#root, 0, hash, key)
    const kept = root?.kind === 'branch' ? root : root === null ? emptyBranch : wrap(root, 0)
    return new PersistentMap(kept as Branch<K, V>, this.size - 1)
  }

  #find(key: K, hash: number): Leaf<K, V> | undefined {
    let node: Node<K, V> | undefined = this.#root
    for (let shift = 0; node?.kind === 'branch'; shift += BITS) node = childOf(node, bitOf(hash, shift))
    if (node === undefined || node.hash !== hash) return undefined
    for (let leaf: Leaf<K, V> | null = node; leaf !== null; leaf = leaf.next) if (leaf.key === key) return leaf
    return undefined
  }

  *entries(): Generator<[K, V], undefined, unknown> {
    for (const { key, value } of entriesOf(this.#root)) yield [key, value]
    return undefined
  }

  *keys(): Generator<K, undefined, unknown> {
    for (const entry of entriesOf(this.#root)) yield entry.key
    return undefined
  }

  *values(): Generator<V, undefined, unknown> {
    for (const entry of entriesOf(this.#root)) yield entry.value
    return undefined
  }

  [Symbol.iterator](): Generator<[K, V], undefined, unknown> {
    return this.entries()
  }

  forEach(callback: (value: V, key: K, map: ReadonlyMap<K, V>) => void): void {
    for (const entry of entriesOf(this.#root)) callback(entry.value, entry.key, this)
  }
}

const BITS = 5
const SHIFT_MAX = 30

type Node<K, V> = Branch<K, V> | Leaf<K, V>

interface Branch<K, V> {
  readonly kind: 'branch'
  /** Which of the 32 slots are taken; children are stored densely. */
  readonly bitmap: number
  readonly children: readonly Node<K, V>[]
}

/** One entry. It is a single object, because the partition index has up to one entry per replica. */
interface Leaf<K, V> {
  readonly kind: 'leaf'
  readonly hash: number
  readonly key: K
  readonly value: V
  /** Another entry with the same hash. */
  readonly next: Leaf<K, V> | null
}

function leafOf<K, V>(hash: number, key: K, value: V, next: Leaf<K, V> | null): Leaf<K, V> {
  return { kind: 'leaf', hash, key, value, next }
}

const emptyBranch: Branch<never, never> = { kind: 'branch', bitmap: 0, children: [] }

function bitOf(hash: number, shift: number): number {
  return 1 << ((hash >>> shift) & 31)
}

function slotOf(bitmap: number, bit: number): number {
  return popCount(bitmap & (bit - 1))
}

function childOf<K, V>(branch: Branch<K, V>, bit: number): Node<K, V> | undefined {
  return (branch.bitmap & bit) === 0 ? undefined : branch.children[slotOf(branch.bitmap, bit)]
}

function branchOf<K, V>(leaves: readonly Leaf<K, V>[], shift: number): Branch<K, V> {
  let bitmap = 0
  for (const { hash } of leaves) bitmap |= bitOf(hash, shift)
  const groups: Leaf<K, V>[][] = []
  for (let slot = popCount(bitmap); slot > 0; slot--) groups.push([])
  for (const leaf of leaves) groups[slotOf(bitmap, bitOf(leaf.hash, shift))]!.push(leaf)
  const children = groups.map((group) =>
    group.every(({ hash }) => hash === group[0]!.hash)
      ? group.reduce((next, { hash, key, value }) => leafOf(hash, key, value, next))
      : branchOf(group, shift + BITS),
  )
  return { kind: 'branch', bitmap, children }
}

function insertIntoBranch<K, V>(branch: Branch<K, V>, shift: number, entry: Leaf<K, V>): Branch<K, V> {
  const bit = bitOf(entry.hash, shift)
  const slot = slotOf(branch.bitmap, bit)
  if ((branch.bitmap & bit) === 0) {
    return { kind: 'branch', bitmap: branch.bitmap | bit, children: branch.children.toSpliced(slot, 0, entry) }
  }
  const child = branch.children[slot]!
  const replaced =
    child.kind === 'branch'
      ? insertIntoBranch(child, shift + BITS, entry)
      : insertBesideLeaf(child, shift + BITS, entry)
  return { kind: 'branch', bitmap: branch.bitmap, children: branch.children.with(slot, replaced) }
}

function insertBesideLeaf<K, V>(leaf: Leaf<K, V>, shift: number, entry: Leaf<K, V>): Node<K, V> {
  if (leaf.hash === entry.hash) return leafOf(entry.hash, entry.key, entry.value, removeFromLeaf(leaf, entry.key))
  assert(shift <= SHIFT_MAX, 'different hashes must differ in at least one bit')
  return insertIntoBranch(wrap(leaf, shift), shift, entry)
}

function wrap<K, V>(leaf: Leaf<K, V>, shift: number): Branch<K, V> {
  return { kind: 'branch', bitmap: bitOf(leaf.hash, shift), children: [leaf] }
}

/**
 * A branch with one remaining leaf collapses into that leaf, so equal contents have equal shapes. Returns null if the
 * branch becomes empty.
 */
function removeFromBranch<K, V>(branch: Branch<K, V>, shift: number, hash: number, key: K): Node<K, V> | null {
  const bit = bitOf(hash, shift)
  const slot = slotOf(branch.bitmap, bit)
  const child = branch.children[slot]!
  const left = child.kind === 'branch' ? removeFromBranch(child, shift + BITS, hash, key) : removeFromLeaf(child, key)
  if (left === null) return pruned(branch, bit, slot)
  if (left.kind === 'leaf' && branch.children.length === 1 && shift > 0) return left
  return { ...branch, children: branch.children.with(slot, left) }
}

function pruned<K, V>(branch: Branch<K, V>, bit: number, slot: number): Node<K, V> | null {
  const children = branch.children.toSpliced(slot, 1)
  if (children.length === 0) return null
  const [only] = children
  if (children.length === 1 && only!.kind === 'leaf') return only!
  return { kind: 'branch', bitmap: branch.bitmap & ~bit, children }
}

function removeFromLeaf<K, V>(leaf: Leaf<K, V>, key: K): Leaf<K, V> | null {
  let kept: Leaf<K, V> | null = null
  for (let entry: Leaf<K, V> | null = leaf; entry !== null; entry = entry.next)
    if (entry.key !== key) kept = leafOf(entry.hash, entry.key, entry.value, kept)
  return kept
}

function* entriesOf<K, V>(node: Node<K, V>): Generator<Leaf<K, V>, undefined, unknown> {
  const pending = [node]
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (next.kind === 'branch') pending.push(...next.children.toReversed())
    else for (let leaf: Leaf<K, V> | null = next; leaf !== null; leaf = leaf.next) yield leaf
  }
  return undefined
}

function popCount(bits: number): number {
  let x = bits - ((bits >>> 1) & 0x55555555)
  x = (x & 0x33333333) + ((x >>> 2) & 0x33333333)
  return Math.imul((x + (x >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24
}

/**
 * FNV-1a with MurmurHash's finalizer, as int32. The hash has no secret key. In the worst case, crafted names create one
 * long leaf per hash value.
 */
function hashOf(key: string | number): number {
  return finalized(typeof key === 'number' ? key ^ FNV_BASIS : hashOfText(key))
}

const FNV_BASIS = 0x811c9dc5 | 0

function hashOfText(text: string): number {
  let hash = FNV_BASIS
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return hash
}

function finalized(hash: number): number {
  const once = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35)
  return twice ^ (twice >>> 16)
}
