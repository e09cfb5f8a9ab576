import { assertPresent } from '@kavka/kernel'

import { int64, readInt64 } from './binary-string.ts'
import type { CellReader, Cells } from './cells.ts'
import type { DiskEntry, KeyRange } from './disk.ts'
import type { Page } from './slot-table.ts'

/**
 * A B+ tree in the cells of a store. `level` has no synchronous range read, so this gives one from point reads, and a
 * write changes a page of bounded size however large the map is.
 *
 * A page is its kind followed by keys and values in turn. The values of a branch are the IDs of its children, and its
 * first key is ignored. The root page has the map's name as its key, which must not be the beginning of another name.
 * Empty pages are removed, and others are never merged.
 */

const LEAF = 'l'
const BRANCH = 'b'
const EMPTY: Page = [LEAF]
const PAGE_ENTRIES_MAX = 32
const LEAF_BYTES_MAX = 1024
/** The cell with the last page ID. */
const LAST_ID = '#'

function itemOf(page: Page, index: number): string {
  return assertPresent(page[index], 'the item of a page')
}

/** The index of the first key that is not below `key`, or the length of the page. */
function lowerBound(page: Page, key: string, firstEntry = 0): number {
  let low = firstEntry
  let high = page.length >> 1
  while (low < high) {
    const middle = (low + high) >> 1
    if (itemOf(page, 2 * middle + 1) < key) low = middle + 1
    else high = middle
  }
  return 2 * low + 1
}

/** The index of the key of the child that covers `key`. */
function childIndex(branch: Page, key: string): number {
  const index = lowerBound(branch, key, 1)
  return branch[index] === key ? index : index - 2
}

function isOverfull(page: Page): boolean {
  const entries = page.length >> 1
  if (entries > PAGE_ENTRIES_MAX) return true
  return page[0] === LEAF && entries > 1 && page.reduce((bytes, item) => bytes + item.length, 0) > LEAF_BYTES_MAX
}

export class SortedMapView {
  protected readonly name: string
  readonly #cells: CellReader

  constructor(cells: CellReader, name: string) {
    this.#cells = cells
    this.name = name
  }

  get(key: string): string | undefined {
    let page = this.page('')
    while (page[0] === BRANCH) page = this.page(itemOf(page, childIndex(page, key) + 1))
    const index = lowerBound(page, key)
    return page[index] === key ? page[index + 1] : undefined
  }

  lastKey(): string | undefined {
    let page = this.page('')
    while (page[0] === BRANCH) page = this.page(itemOf(page, page.length - 1))
    return page.at(-2)
  }

  /** Holds one leaf at a time, and finds the next one from the root, so the caller may write while it iterates. */
  *range(range: KeyRange): Generator<DiskEntry, void> {
    let from: string | undefined = range.from
    while (from !== undefined && from < range.to) {
      let page = this.page('')
      let nextLeafFrom: string | undefined
      while (page[0] === BRANCH) {
        const index = childIndex(page, from)
        nextLeafFrom = page[index + 2] ?? nextLeafFrom
        page = this.page(itemOf(page, index + 1))
      }
      for (let index = lowerBound(page, from); index < page.length; index += 2) {
        const key = itemOf(page, index)
        if (key >= range.to) return
        yield [key, itemOf(page, index + 1)]
      }
      from = nextLeafFrom
    }
  }

  /** The root has the empty ID. */
  protected page(id: string): Page {
    return this.#cells.page(this.name + id) ?? EMPTY
  }
}

export class SortedMap extends SortedMapView {
  readonly #cells: Cells

  constructor(cells: Cells, name: string) {
    super(cells, name)
    this.#cells = cells
  }

  /** A null value deletes the key. */
  set(key: string, value: string | null): void {
    const root = this.page('')
    const changed = this.#change(root, key, value)
    if (changed === root) return
    if (changed.length > 1) {
      this.#cells.set(
        this.name,
        isOverfull(changed) ? [BRANCH, '', ...this.#split(this.#newId(), changed, key)] : changed,
      )
      return
    }
    this.#cells.set(this.name, null)
    if (root[0] === BRANCH) this.#cells.set(this.name + LAST_ID, null)
  }

  /** Writes the pages below `page`, and returns what `page` becomes. */
  #change(page: Page, key: string, value: string | null): Page {
    if (page[0] === LEAF) {
      const index = lowerBound(page, key)
      const isPresent = page[index] === key
      if (value === null) return isPresent ? page.toSpliced(index, 2) : page
      return page.toSpliced(index, isPresent ? 2 : 0, key, value)
    }
    const index = childIndex(page, key)
    const id = itemOf(page, index + 1)
    const child = this.page(id)
    const changed = this.#change(child, key, value)
    if (changed === child) return page
    if (isOverfull(changed)) return page.toSpliced(index + 1, 1, ...this.#split(id, changed, key))
    const isEmpty = changed.length === 1
    this.#cells.set(this.name + id, isEmpty ? null : changed)
    return isEmpty ? page.toSpliced(index, 2) : page
  }

  /** Most keys arrive in time order, so an append leaves the full page as it is. */
  #split(id: string, page: Page, key: string): [leftId: string, separator: string, rightId: string] {
    const last = page.length - 2
    const index = key >= itemOf(page, last) ? last : 2 * (page.length >> 2) + 1
    const rightId = this.#newId()
    this.#cells.set(this.name + id, page.slice(0, index))
    this.#cells.set(this.name + rightId, page.toSpliced(1, index - 1))
    return [id, itemOf(page, index), rightId]
  }

  #newId(): string {
    const last = this.#cells.get(this.name + LAST_ID)
    const id = int64(last === null ? 0 : readInt64(last, 0) + 1)
    this.#cells.set(this.name + LAST_ID, id)
    return id
  }
}
