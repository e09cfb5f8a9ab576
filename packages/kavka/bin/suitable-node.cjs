// Checks that this Node.js version can run Kavka. Use only old syntax here: see kavka.cjs.
'use strict'

/** The first versions with zstd support. */
var NEEDED = '22.15'
var NEEDED_OF_23 = 8

function isNewEnough(version) {
  var parts = version.split('.')
  var major = Number(parts[0])
  var minor = Number(parts[1])
  if (major === 22) return minor >= 15
  if (major === 23) return minor >= NEEDED_OF_23
  return major > 23
}

/** Returns the executable of the npm package `node` if it is installed next to Kavka and new enough, otherwise null. */
function neighbouringNode() {
  try {
    var home = require('path').dirname(require.resolve('node/package.json'))
    var program = require('path').join(home, 'bin', process.platform === 'win32' ? 'node.exe' : 'node')
    return isNewEnough(require('node/package.json').version) && require('fs').existsSync(program) ? program : null
  } catch (_error) {
    return null
  }
}

/** Returns null if the Node.js executable `program` runs on this host, otherwise the reason. */
function whyNodeCannotRun(program) {
  if (!require('fs').existsSync(program)) return 'it is not installed for ' + process.platform + ' ' + process.arch
  var result = require('child_process').spawnSync(program, ['--version'], { encoding: 'utf8' })
  if (result.status === 0) return null
  if (result.error && result.error.code === 'ENOENT') return 'it needs the loader of glibc, which this system lacks'
  if (result.error) return result.error.message
  if (/libatomic/.test(result.stderr)) return 'it needs libatomic (on Debian and Ubuntu: apt-get install libatomic1)'
  return result.stderr.trim().split('\n')[0] || 'it ended with ' + (result.signal || 'code ' + result.status)
}

/** The error message if this Node.js version is unsupported, and `program` cannot replace it. */
function noUsableNodeError(program, reason) {
  return 'Node.js ' + process.versions.node + ' is too old for Kavka, and ' + program + ' cannot run: ' + reason +
    '. Fix that, or install Node.js ' + NEEDED + ' or newer.'
}

exports.whyNodeCannotRun = whyNodeCannotRun
exports.noUsableNodeError = noUsableNodeError

/**
 * Runs this command again with `program`, under the same name. This process waits for the child and forwards signals.
 */
function runOn(program) {
  var child = require('child_process').spawn(program, process.argv.slice(1), { stdio: 'inherit' })
  // The terminal sends Ctrl-C to both processes. A node treats two signals in quick succession as one.
  ;['SIGTERM', 'SIGHUP', 'SIGINT', 'SIGBREAK'].forEach(function (signal) {
    process.on(signal, function () {
      // On Windows the console signals the child itself, and `kill` would end it without a controlled shutdown.
      if (process.platform !== 'win32') child.kill(signal)
    })
  })
  child.on('exit', function (code, signal) {
    if (signal === null) process.exit(code)
    process.removeAllListeners(signal)
    process.kill(process.pid, signal)
  })
}

/** The error message if this Node.js version is unsupported, otherwise null. */
exports.versionError = isNewEnough(process.versions.node)
  ? null
  : 'kavka needs Node.js ' + NEEDED + ' or newer, but this is ' + process.versions.node +
    '. Upgrade Node.js, or install kavka without -g and run `npm install node` in the same directory.'

/**
 * Returns true if this Node.js version is supported. Otherwise runs the command with a newer version installed next to
 * Kavka, or exits with an error.
 */
exports.isSuitable = function () {
  if (exports.versionError === null) return true
  var newer = neighbouringNode()
  var reason = newer === null ? null : whyNodeCannotRun(newer)
  if (newer === null || reason !== null) {
    console.error(newer === null ? exports.versionError : noUsableNodeError(newer, reason))
    process.exit(1)
  }
  runOn(newer)
  return false
}
