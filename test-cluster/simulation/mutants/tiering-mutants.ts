/** Mutants of tiered storage. Each breaks one rule of packages/tiering/README.md. */
import type { Mutant } from './mutant.ts'

const TIER_LEADER = 'packages/tiering/src/upload/tier-leader.ts'
const takes = 'tiering'

export const tieringMutants: readonly Mutant[] = [
  {
    name: 'local retention does not wait for the upload',
    seed: 166,
    takes,
    file: TIER_LEADER,
    find: 'if (!found.ok) return found\n    const isWaiting',
    replace: 'this.#deleteLocallyBefore(expiredEnd)\n    if (!found.ok) return found\n    const isWaiting',
  },
  {
    name: 'the committed attempt is deleted with its rivals',
    seed: 166,
    takes,
    file: 'packages/tiering/src/upload/obsolete-objects.ts',
    find: ' && !key.startsWith(kept)',
    replace: '',
  },
  {
    name: 'a manifest is committed although an upload failed',
    seed: 485,
    takes,
    file: TIER_LEADER,
    find: 'results.find(({ ok }) => !ok) ??',
    replace: 'results.find(({ ok }) => ok) ??',
  },
  {
    name: 'replaced manifests are never deleted',
    seed: 166,
    takes,
    file: TIER_LEADER,
    find: 'tier.manifestVersion > 0 ? [manifestName(tier)] : []',
    replace: 'tier.manifestVersion < 0 ? [manifestName(tier)] : []',
  },
  {
    name: 'a read from the bucket omits the aborted transactions',
    seed: 168,
    takes,
    file: 'packages/tiering/src/read/partition-blocks.ts',
    find: 'batches: batches.value, aborted: own',
    replace: 'batches: batches.value, aborted: []',
  },
]
