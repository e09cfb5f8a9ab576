import { KAVKA_VERSION } from '@kavka/kernel'

/** Defined by `scripts/bundle.mjs`. */
declare const KAVKA_BUILD_COMMIT: string | null | undefined

/** The commit is null in unbundled code, and in a build from sources without a Git history. */
export const BUILD = {
  version: KAVKA_VERSION,
  commit: typeof KAVKA_BUILD_COMMIT === 'string' ? KAVKA_BUILD_COMMIT : null,
}
