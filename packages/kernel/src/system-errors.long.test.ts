/** Few machines have quotas, so a preloaded library fails the system calls. Node.js itself creates the errors. */
import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const FAILING_CALLS = ['pwrite', 'pwrite64', 'pwritev', 'pwritev64', 'fdatasync', 'mkdir', 'rename']
const LIBRARY = `#include <errno.h>
${FAILING_CALLS.map((name) => `long ${name}() { errno = EDQUOT; return -1; }`).join('\n')}`

const PROGRAM = `
import { isOutOfSpace } from ${JSON.stringify(join(__dirname, 'file-system.ts'))}
import { nodeFileSystem as fs } from ${JSON.stringify(join(__dirname, 'node-file-system.ts'))}
const file = fs.open('file', 'create')
const bytes = Buffer.alloc(1)
for (const operation of [
  () => file.writevSync([bytes], 0),
  () => file.writevSync([bytes, bytes], 0),
  () => file.syncSync(),
  () => file.sync(),
  () => fs.makeDirectory('directory'),
  () => fs.rename('file', 'other'),
])
  await Promise.try(operation).catch((error) => console.log(isOutOfSpace(error), error.message))`

test('every operation that exceeds a quota fails with EDQUOT', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'kavka-quota-'))
  const library = join(directory.path, 'quota.so')
  execFileSync('cc', ['-shared', '-fPIC', '-x', 'c', '-o', library, '-'], { input: LIBRARY })
  const output = execFileSync(process.execPath, ['--input-type=module', '--eval', PROGRAM], {
    cwd: directory.path,
    env: { LD_PRELOAD: library, UV_USE_IO_URING: '0' },
    encoding: 'utf8',
  })
  expect(output.trim().split('\n')).toEqual(
    ['write', 'write', 'fdatasync', 'fdatasync', "mkdir 'directory'", "rename 'file' -> 'other'"].map(
      (call) => `true EDQUOT: disk quota exceeded, ${call}`,
    ),
  )
})
