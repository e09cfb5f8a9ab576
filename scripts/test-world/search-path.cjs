/** `npm test` must pass on a host that has only Node.js. Only the long tests therefore find the host's programs. */
const { hash } = require('node:crypto')
const { mkdirSync, symlinkSync } = require('node:fs')
const { dirname, join } = require('node:path')

const HOST_PATH = process.env.PATH
// On Windows, Node.js has a directory of its own, and a symbolic link needs a privilege.
const NODE_ONLY_PATH = process.platform === 'win32' ? dirname(process.execPath) : linkNode()

/** Returns a directory that has only a link to this Node.js, whose own directory can be `/usr/bin`. */
function linkNode() {
  const directory = join(__dirname, '../../node_modules/.cache', `node-${hash('sha256', process.execPath).slice(0, 8)}`)
  mkdirSync(directory, { recursive: true })
  try {
    symlinkSync(process.execPath, join(directory, 'node'))
  } catch (error) {
    if (error.code !== 'EEXIST') throw error
  }
  return directory
}

/** Returns the PATH of a test file. */
function searchPathOf(testPath) {
  return testPath.endsWith('.long.test.ts') ? HOST_PATH : NODE_ONLY_PATH
}

module.exports = { searchPathOf }
