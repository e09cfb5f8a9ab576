// Preloaded into a process. Runs a loop that Node.js 26 miscompiles, and prints how many of 300,000 entries it counts.
const { writeSync } = require('node:fs')
const { isMainThread, Worker, workerData } = require('node:worker_threads')

const bytes = new Uint8Array(3_000_000).fill(1)
for (let at = 0; at < bytes.length; at += 10) bytes[at] = bytes[at + 4] = 200

function entries() {
  let at = 0
  let count = 0
  const next = () => {
    let byte
    do byte = bytes[at++]
    while (byte > 127)
    return byte
  }
  while (at < bytes.length) {
    next()
    at += 2
    next()
    at++
    const length = next()
    at += length + 1
    count++
  }
  return count
}

if (isMainThread) {
  process.on('exit', () => {
    const result = new Int32Array(new SharedArrayBuffer(4))
    new Worker(__filename, { workerData: result, execArgv: [] }).unref()
    Atomics.wait(result, 0, 0, 60_000)
    writeSync(2, `\nentries: ${entries()} in the main thread, ${result[0]} in a worker\n`)
  })
} else if (workerData instanceof Int32Array) {
  Atomics.store(workerData, 0, entries())
  Atomics.notify(workerData, 0)
}
