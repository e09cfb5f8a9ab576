import { isUnmounted } from './known-log-dirs.ts'

test.each([
  ['/disk/b', false],
  ['/disk', true],
  ['/', true],
  ['/dis', false],
  ['/disk/b/data', false],
  [null, false],
])('if the mount point of a directory changes from /disk/b to %s, its disk is missing: %s', (mountPoint, expected) => {
  const known = { path: '/disk/b/data', directoryId: 'id', mountPoint: '/disk/b' }
  expect(isUnmounted(known, () => mountPoint)).toBe(expected)
})
