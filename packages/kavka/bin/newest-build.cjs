// Determines which build is newer: the bundles or the compiled modules.
'use strict'
const { existsSync, readdirSync, statSync } = require('node:fs')
const path = require('node:path')

const home = path.join(__dirname, '..')
const packages = path.join(home, '..')

/**
 * Bundle names match `scripts/bundle.mjs`. Bundles have the same directory depth as the modules that resolve paths from
 * their own URL.
 */
const bundleFile = (name) => path.join(home, 'dist', 'bundle', `${name}.cjs`)

/**
 * Returns false if there is no bundle or the compiler has run since bundling. An installed package has no compiler
 * output, so its bundle is always the newest.
 */
function isBundleNewest(name) {
  const bundledMs = modifiedMs(bundleFile(name))
  return bundledMs > 0 && packageDirectories().every((one) => modifiedMs(path.join(one, 'tsconfig.tsbuildinfo')) <= bundledMs)
}

function packageDirectories() {
  const groups = ['.', 'features', 'libraries'].map((group) => path.join(packages, group)).filter(existsSync)
  return groups.flatMap((group) =>
    readdirSync(group, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map((entry) => path.join(group, entry.name)),
  )
}

function modifiedMs(file) {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0
}

module.exports = { bundleFile, isBundleNewest }
