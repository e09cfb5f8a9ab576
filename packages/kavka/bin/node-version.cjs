// Checks the version of Node.js. This file and its callers use only old syntax, so that any version can report it.
'use strict'

var MAJOR_MIN = 26

/** The error message if this Node.js is too old, otherwise null. */
exports.versionError =
  parseInt(process.versions.node, 10) >= MAJOR_MIN
    ? null
    : 'Kavka needs Node.js ' + MAJOR_MIN + ' or newer, but this is ' + process.versions.node + '. Upgrade Node.js.'

exports.exitIfTooOld = function () {
  if (exports.versionError === null) return
  console.error(exports.versionError)
  process.exit(1)
}
