import { AssertionError, silentLogger } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import { LogDirectory } from './log-directory.ts'
import { DiskAccountant } from './space/disk-accountant.ts'

const directory = () =>
  new LogDirectory(
    { path: '/data', directoryId: 'ASNFZ4mrze_-3LqYdlQyEA' as Uuid },
    { logger: silentLogger, space: new DiskAccountant({ totalBytes: 0, usableBytes: 0 }) },
  )

/** Returns the error thrown by an out-of-bounds buffer read. */
function outOfRange(): unknown {
  try {
    return Buffer.alloc(2).readInt32BE(0)
  } catch (error) {
    return error
  }
}

test('a disk error takes the directory offline once', () => {
  const log = directory()
  const causes: Error[] = []
  log.onFailed((cause) => causes.push(cause))
  for (const code of ['EIO', 'ENOSPC']) log.fail(Object.assign(new Error(code), { code }))
  expect([log.state, causes.map(({ message }) => message)]).toEqual(['offline', ['EIO']])
})

test.each([
  ['a mistake in the use of a buffer', outOfRange()],
  ['an assertion', new AssertionError('never')],
  ['a type error', new TypeError('of undefined')],
])('%s is not treated as a disk failure', (_name, mistake) => {
  const log = directory()
  expect(() => log.fail(mistake)).toThrow(mistake as Error)
  expect(log.state).toBe('online')
})
