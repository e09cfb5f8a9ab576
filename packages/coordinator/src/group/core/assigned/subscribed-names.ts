/** Counts the subscribers of each topic name. */
export class SubscribedNames {
  readonly #counts = new Map<string, number>()

  get names(): ReadonlySet<string> {
    return new Set(this.#counts.keys())
  }

  has(name: string): boolean {
    return this.#counts.has(name)
  }

  hasAny(names: ReadonlySet<string>): boolean {
    return overlap(this.#counts, names)
  }

  add(names: readonly string[]): void {
    for (const name of names) this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1)
  }

  remove(names: readonly string[]): void {
    for (const name of names) {
      const count = (this.#counts.get(name) ?? 0) - 1
      if (count > 0) this.#counts.set(name, count)
      else this.#counts.delete(name)
    }
  }
}

/** Whether a key is in both. Visits only the smaller one, because each group is compared with each topic change. */
export function overlap<Key>(map: ReadonlyMap<Key, unknown>, set: ReadonlySet<Key>): boolean {
  const [smaller, larger] = map.size < set.size ? [map, set] : [set, map]
  for (const key of smaller.keys()) if (larger.has(key)) return true
  return false
}

/** Ignores order. */
export function sameNames(one: readonly string[], other: readonly string[]): boolean {
  if (one === other) return true
  const [left, right] = [new Set(one), new Set(other)]
  return left.size === right.size && left.isSubsetOf(right)
}
