import { stateDirectoryOf } from './state-directory.ts'

test.each([
  [{}, '/home/u', '/home/u/.local/state/kavka'],
  [{ XDG_STATE_HOME: '/state', STATE_DIRECTORY: '/var/lib/a' }, '/home/u', '/state/kavka'],
  [{ XDG_STATE_HOME: 'relative' }, '/home/u', '/home/u/.local/state/kavka'],
  [{ STATE_DIRECTORY: '/var/lib/a:/var/lib/b' }, '/nonexistent', '/var/lib/a'],
  [{}, '', null],
])('with %j and the home directory "%s", the state directory is %s', (environment, home, expected) => {
  expect(stateDirectoryOf(environment, () => home)).toBe(expected)
})

test('a user without a home directory has no state directory', () => {
  const home = (): string => {
    throw new Error('uv_os_homedir returned ENOENT')
  }
  expect(stateDirectoryOf({}, home)).toBeNull()
})
