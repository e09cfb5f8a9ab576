import { minOf } from './long-lists.ts'

/** Returns the known names that are closest to an unknown word, or none if no name is close. */
export function similarNames(word: string, known: readonly string[]): string[] {
  const bare = word.replace(/^-+/, '')
  const rated = known
    .map((name) => ({ name, bareName: name.replace(/^-+/, '') }))
    .filter(({ name, bareName }) => name === bareName || bareName.length > 1)
    .map(({ name, bareName }) => ({ name, distance: bareName.startsWith(bare) ? 0 : distance(bare, bareName) }))
  const nearest = minOf(rated.map((one) => one.distance))
  return nearest >= 7
    ? []
    : rated
        .filter((one) => one.distance === nearest)
        .map(({ name }) => name)
        .toSorted()
}

/** Levenshtein distance with git's costs: swap 0, substitution 2, insertion 1, deletion 4. */
function distance(from: string, to: string): number {
  let beforeLast: number[] = []
  let last = Array.from({ length: to.length + 1 }, (_, index) => index)
  for (let row = 1; row <= from.length; row += 1) {
    const current = [row]
    for (let column = 1; column <= to.length; column += 1) {
      const isSame = from[row - 1] === to[column - 1]
      const isSwap =
        row > 1 && column > 1 && !isSame && from[row - 2] === to[column - 1] && from[row - 1] === to[column - 2]
      current.push(
        Math.min(
          last[column - 1]! + (isSame ? 0 : 2),
          isSwap ? beforeLast[column - 2]! : Number.POSITIVE_INFINITY,
          last[column]! + 4,
          current[column - 1]! + 1,
        ),
      )
    }
    beforeLast = last
    last = current
  }
  return last[to.length]!
}
