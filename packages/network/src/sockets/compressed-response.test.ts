import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { resolve } from 'node:path'

test('a response is sent uncompressed while a file operation blocks the thread pool', async () => {
  // The read of standard input never ends, because the test writes nothing.
  const script = `
    const { answerFor, gzipChunks } = require(${JSON.stringify(resolve('packages/network/dist/sockets/compressed-response.js'))})
    require('node:fs').read(0, () => {})
    Promise.all([answerFor('gzip', 'x'.repeat(5000)), Array.fromAsync(gzipChunks(Array(3).fill(Buffer.alloc(2 ** 20))))
      .catch((error) => error.constructor.name)])
      .then(([{ body }, chunks]) => process.stdout.write(body.length + ' ' + chunks))`
  const options = { env: { UV_THREADPOOL_SIZE: '1' }, timeout: 15_000 }
  const child = spawn(process.execPath, ['-e', script], options)
  const closed = once(child, 'close')
  try {
    expect(String(await Promise.race([once(child.stdout, 'data'), closed]))).toBe('5000 CompressionStalledError')
  } finally {
    child.kill('SIGKILL')
    await closed
  }
}, 20_000)
