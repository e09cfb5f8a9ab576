/** Generates two versions of a schema from a seed. */
import { seededRandom } from '@kavka/kernel'

export type Choices = <T>(path: string, options: readonly T[]) => T

/**
 * Both versions follow the same decisions, and the second deviates from a share of them. A decision depends on its path
 * instead of its order, so one deviation leaves the rest of the schema alike.
 */
export function relatedPair<Schema>(
  seed: number,
  share: number,
  generate: (pick: Choices) => Schema,
): [Schema, Schema] {
  const version = (deviation: number): Schema => {
    const deviations = seededRandom(seed)
    return generate(<T>(path: string, options: readonly T[]): T => {
      let hash = seed
      for (const character of path) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193)
      const random = deviations.unit() < deviation ? deviations : seededRandom(hash)
      return options[random.below(options.length)] as T
    })
  }
  return [version(0), version(share)]
}
