// Loads a bundle with a V8 code cache that is written when the command ends. Node's compile cache is written before a
// module runs, so it lacks every function that is compiled on its first call.
'use strict'
const fs = require('node:fs')
const { createRequire, getCompileCacheDir } = require('node:module')
const path = require('node:path')
const { setFlagsFromString } = require('node:v8')
const { Script } = require('node:vm')

const HEAD = '(function (exports, require, module, __filename, __dirname) {'
const TAIL = '\n})'
const HELP = ['-h', '--help']
/** A multiple of 8, because V8 copies a cache that is not aligned. */
const STAMP_BYTES = 64

/** Each `command` has its own cache, because it calls other functions. */
exports.requireCached = (file, command) => {
  const directory = getCompileCacheDir()
  // Only Node's own loader applies source maps.
  if (directory === undefined || process.sourceMapsEnabled) return require(file)
  // Without this flag, V8 runs a corrupt cache and crashes.
  setFlagsFromString('--verify-snapshot-checksum')
  const { source, stamp } = readBundle(file)
  const cacheFile = path.join(directory, `kavka-${hashOf(`${file} ${command}`)}`)
  const cachedData = readCache(cacheFile, stamp)
  const script = new Script(source, { filename: file, cachedData })
  // A command that fails or prints its help has compiled little of its code.
  if ((cachedData === undefined || script.cachedDataRejected) && !process.argv.some((word) => HELP.includes(word)))
    process.once('exit', (code) => {
      if (code === 0) writeCache(cacheFile, Buffer.concat([stamp, script.createCachedData()]))
    })
  const module = { exports: {} }
  script.runInThisContext()(module.exports, createRequire(file), module, file, path.dirname(file))
  return module.exports
}

/** V8 compares only the length of the source, so the stamp identifies the version of the file. */
function readBundle(file) {
  const descriptor = fs.openSync(file, 'r')
  const { ino, size, ctimeMs } = fs.fstatSync(descriptor)
  const bytes = Buffer.allocUnsafe(HEAD.length + size + TAIL.length)
  bytes.write(HEAD)
  for (let at = 0, count = 1; at < size && count > 0; at += count)
    count = fs.readSync(descriptor, bytes, HEAD.length + at, size - at, at)
  bytes.write(TAIL, HEAD.length + size)
  fs.closeSync(descriptor)
  return { source: bytes.toString(), stamp: Buffer.alloc(STAMP_BYTES, `${ino} ${size} ${ctimeMs} `) }
}

function readCache(file, stamp) {
  try {
    const bytes = fs.readFileSync(file)
    return stamp.equals(bytes.subarray(0, STAMP_BYTES)) ? bytes.subarray(STAMP_BYTES) : undefined
  } catch {
    return undefined
  }
}

/** Several commands can end at the same time, so each writes its own file first. */
function writeCache(file, bytes) {
  const temporary = `${file}.${process.pid}`
  try {
    fs.writeFileSync(temporary, bytes, { flag: 'wx', mode: 0o600 })
    fs.renameSync(temporary, file)
  } catch (error) {
    // A command works without its cache, for example on a full disk.
    if (error.code === 'ENOSPC') fs.rmSync(temporary, { force: true })
  }
}

/** FNV-1a, which needs no `node:crypto`. */
function hashOf(text) {
  let hash = 0x811c9dc5
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193)
  return (hash >>> 0).toString(16)
}
