/** Deletes the objects of one partition that no manifest can refer to any more. */
import { success } from '@kavka/kernel'
import type { Outcome } from '../bucket/bucket.ts'
import { attemptPrefix, versionPrefix } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import { OBSOLETE_OBJECTS_MAX } from '../manifest/manifest-draft.ts'
import type { StoredPartition } from '../manifest/stored-partition.ts'

/** If the bucket refuses deletions for long, the oldest objects are left to the bucket check. */
const CONTESTED_VERSIONS_MAX = 100

export class ObsoleteObjects {
  readonly #stored: StoredPartition
  #names: readonly string[] = []
  /** The committed attempts of the versions that may have other attempts. */
  #contested: Attempt[] = []

  constructor(stored: StoredPartition) {
    this.#stored = stored
  }

  /** The names that the next manifest must list again. */
  get remaining(): readonly string[] {
    return this.#names.slice(-OBSOLETE_OBJECTS_MAX)
  }

  /** `names` are the obsolete objects that the committed manifest lists. */
  committed(attempt: Attempt, names: readonly string[], isContested: boolean): void {
    this.#names = names
    if (isContested) this.#contested = [...this.#contested, attempt].slice(-CONTESTED_VERSIONS_MAX)
  }

  /** The backup finds the names in the committed manifests. */
  leaveToBackup(): void {
    this.#names = []
  }

  /** An incomplete listing only leaves orphans, because nothing but the losers of a decided version is deleted. */
  async delete(): Outcome<void> {
    const { bucket, prefix } = this.#stored
    const deleted = await bucket.delete(this.#names.map((name) => prefix + name))
    if (!deleted.ok) return deleted
    this.#names = []
    for (let winner = this.#contested[0]; winner !== undefined; winner = this.#contested[0]) {
      const kept = prefix + attemptPrefix(winner)
      const all = prefix + versionPrefix(winner.manifestVersion)
      const losers = await bucket.deleteUnder(all, (key) => key.startsWith(all) && !key.startsWith(kept))
      if (!losers.ok) return losers
      this.#contested.shift()
    }
    return success(undefined)
  }
}
