import { checkDirectorySync } from './directory-sync.ts'

/** Real devices have no negative numbers. */
let device = 0
beforeEach(() => {
  device--
})
const fail = (code: string) => () => checkDirectorySync(device, Object.assign(new Error(code), { code }))

test.each(['EPERM', 'EINVAL', 'ENOTSUP'])('%s is a failure only on a device that has synced a directory', (code) => {
  expect(fail(code)).not.toThrow()
  checkDirectorySync(device, null)
  expect(fail(code)).toThrow(code)
})

test.each(['EIO', 'ENOSPC', 'EROFS', 'EACCES', 'EBADF'])('%s is always a failure', (code) => {
  fail('EINVAL')()
  expect(fail(code)).toThrow(code)
})
