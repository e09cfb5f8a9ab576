/** Invariants that a group must preserve under any fault. For tests. Each error names the violated invariant. */
import { decodeGroupValue, decodeRecordKey } from '../core/group-records.ts'
import type { LogEntry } from './core-harness.ts'
import type { PartitionName } from '../memberships/membership.ts'

/** GC1: within a generation a partition is owned by one member (by one instance, for static members). */
export class OneOwnerInvariant {
  readonly #owners = new Map<string, string>()

  assigned(generationId: number, owner: string, partitions: Iterable<PartitionName>): void {
    for (const partition of partitions) {
      const slot = `${generationId}/${partition}`
      const other = this.#owners.get(slot) ?? owner
      if (other !== owner)
        throw new Error(`GC1: ${partition} of generation ${generationId} is owned by ${other} and ${owner}`)
      this.#owners.set(slot, owner)
    }
  }
}

/** GC2: stored generations never decrease, even across failovers. */
export function checkGenerationsMonotone(log: readonly LogEntry[]): void {
  let last = -1
  for (const entry of log) {
    if (entry.kind !== 'record' || entry.value === null || decodeRecordKey(entry.key).kind !== 'group') continue
    const { generation } = decodeGroupValue(entry.value)
    if (generation < last) throw new Error(`GC2: generation ${generation} was stored after ${last}`)
    last = generation
  }
}

type CommitStatus = 'unknown' | 'acknowledged' | 'refused'

/**
 * GC3: a fetch returns the last acknowledged commit, or a later commit whose outcome is unknown. A fetch never returns
 * a rejected commit, or a commit that is older than the result of a previous fetch. Commits for a partition are issued
 * and logged in offset order.
 */
export class OffsetRegisterInvariant {
  readonly #commits = new Map<number, CommitStatus>()
  #acknowledgedMax = -1
  #readMax = -1
  readonly #name: string

  constructor(name: string) {
    this.#name = name
  }

  issued(offset: number): void {
    this.#commits.set(offset, 'unknown')
  }

  answered(offset: number, status: 'acknowledged' | 'refused'): void {
    this.#commits.set(offset, status)
    if (status === 'acknowledged') this.#acknowledgedMax = Math.max(this.#acknowledgedMax, offset)
  }

  read(offset: number): void {
    if (offset < this.#acknowledgedMax)
      throw new Error(`GC3: ${this.#name} is ${offset}, ${this.#acknowledgedMax} was acknowledged`)
    if (offset < this.#readMax) throw new Error(`GC3: ${this.#name} is ${offset}, ${this.#readMax} was read before`)
    if (offset >= 0 && this.#commits.get(offset) === undefined)
      throw new Error(`GC3: ${this.#name} is ${offset}, which was never committed`)
    if (this.#commits.get(offset) === 'refused') throw new Error(`GC4: ${this.#name} is ${offset}, which was refused`)
    this.#readMax = offset
  }
}

/** GC5: after the faults stop, all live members are in one generation and every partition has an owner. */
export function checkConverged(
  members: readonly {
    readonly name: string
    readonly generationId: number
    readonly owned: Iterable<PartitionName>
    readonly isMember: boolean
  }[],
  partitions: readonly PartitionName[],
): void {
  const outside = members.filter(({ isMember }) => !isMember)
  if (outside.length > 0)
    throw new Error(`GC5: ${outside.map(({ name }) => name).join(' ')} did not get into the group`)
  const generations = new Set(members.map(({ generationId }) => generationId))
  if (generations.size > 1) throw new Error(`GC5: members are in generations ${[...generations].join(' ')}`)
  const owned = members.flatMap(({ owned: ofMember }) => [...ofMember]).toSorted()
  const expected = members.length === 0 ? [] : partitions
  if (owned.join() !== expected.join()) throw new Error(`GC5: ${owned.join()} are owned, not ${expected.join()}`)
}
