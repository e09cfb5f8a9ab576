/** The finalized feature that holds the cluster's format level. See `format-level.ts` in @kavka/controller. */
export const FORMAT_LEVEL_FEATURE = 'kavka.format.level'

/** The first release that reads each format level. */
const RELEASES: Readonly<Record<number, string>> = { 1: '0.1', 2: '0.2', 3: '0.3', 4: '0.4', 5: '0.5' }

export function releaseOfFormatLevel(level: number): string {
  return RELEASES[level] ?? `a release with format level ${level}`
}
