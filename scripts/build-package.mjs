/**
 * Builds the `kavka` package before npm packs it. It runs as `prepack` for `npm pack`, and as `postprepare` in npm's
 * own clone when Kavka is installed from a Git URL. It is not a `prepare` script, because npm warns about those on
 * install or refuses to run them.
 */
import { build, ensureInstalled } from './toolchain.mjs'

// `npm start`, `npm test` and similar scripts build after the install, with progress output.
if (process.env.KAVKA_BUILDS_LATER === undefined && process.env.npm_config_package_lock_only !== 'true') {
  const isPacking = process.env.npm_lifecycle_event === 'prepack'
  if (isPacking) ensureInstalled()
  // Type checks take half of the compiler's time and do not change its output, so an install skips them.
  build('packages/kavka', ...(isPacking ? [] : ['--noCheck']))
}
