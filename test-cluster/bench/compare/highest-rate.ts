/** Three bisections narrow a factor of 2 to 9 %. */
const BISECTIONS = 3
const HALVINGS_MAX = 3

/**
 * Searches for the highest sustained rate. A rate fails only if it fails twice, so that one stall of the host does not
 * halve the result. Resolves to null if even the lowest rate fails.
 */
export async function highestRate(start: number, attempt: (rate: number) => Promise<boolean>): Promise<number | null> {
  const isSustained = async (rate: number): Promise<boolean> => (await attempt(rate)) || (await attempt(rate))
  let low = start
  while (!(await isSustained(low))) {
    if (low <= start / 2 ** HALVINGS_MAX) return null
    low /= 2
  }
  if (low === start) while (await isSustained(low * 2)) low *= 2
  for (let bisection = 1; bisection <= BISECTIONS; bisection++) {
    const middle = low * 2 ** (1 / 2 ** bisection)
    if (await isSustained(middle)) low = middle
  }
  return low
}
