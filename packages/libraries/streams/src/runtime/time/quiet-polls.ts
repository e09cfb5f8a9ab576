/** Counts the polls since an offset last changed. Unlike a clock, the count stops during an outage. */
export class QuietPolls {
  #last = new Map<string, { readonly offset: number; readonly polls: number }>()

  /** Forgets the names that this poll lacks. */
  observe(offsets: readonly (readonly [name: string, offset: number])[]): void {
    this.#last = new Map(
      offsets.map(([name, offset]) => {
        const last = this.#last.get(name)
        return [name, { offset, polls: last?.offset === offset ? last.polls + 1 : 0 }]
      }),
    )
  }

  of(name: string): number {
    return this.#last.get(name)?.polls ?? 0
  }
}
