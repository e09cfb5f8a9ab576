import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

/** A burst of 200 MB in Buffers, of which a few stay alive and pin the end of the allocator's heap. */
const SCRIPT = `import { builtinModules } from 'node:module'
  import { returnFreedMemory } from ${JSON.stringify(join(__dirname, 'freed-memory.ts'))}
  let trim = () => {}
  const timer = returnFreedMemory({ after: (_ms, callback) => ((trim = callback), { cancel() {} }) })
  let buffers = Array.from({ length: 4000 }, () => Buffer.alloc(50_000, 1))
  buffers = buffers.filter((_buffer, index) => index % 100 === 99)
  gc()
  gc()
  const before = process.memoryUsage.rss()
  trim()
  console.log(JSON.stringify({
    isSupported: 'glibcVersionRuntime' in process.report.getReport().header && builtinModules.includes('node:ffi'),
    isActive: timer !== null,
    isReturned: before - process.memoryUsage.rss() > 150e6,
    isIntact: buffers.every((buffer) => buffer.equals(Buffer.alloc(50_000, 1))),
  }))`

function runBurst(prelude = ''): { readonly isSupported: boolean } {
  const args = ['--expose-gc', '--input-type=module', '--eval', `${prelude}\n${SCRIPT}`]
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  expect(stderr).not.toContain('FFI')
  return JSON.parse(stdout) as { readonly isSupported: boolean }
}

test('with glibc and node:ffi, a process returns the memory of a burst, and prints no warning', () => {
  const result = runBurst()
  expect(result).toMatchObject({ isActive: result.isSupported, isReturned: result.isSupported, isIntact: true })
})

test('a process runs without node:ffi', () => {
  expect(runBurst('process.getBuiltinModule = () => undefined')).toMatchObject({
    isActive: false,
    isReturned: false,
    isIntact: true,
  })
})
