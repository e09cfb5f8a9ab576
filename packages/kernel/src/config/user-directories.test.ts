import { defaultLogDir } from './user-directories.ts'

function noHome(): string {
  throw new Error('no entry in /etc/passwd')
}

test.each<[Record<string, string>, () => string, string]>([
  [{}, () => '/home/ann', '/home/ann/.local/share/kavka/data'],
  [{ XDG_DATA_HOME: '/srv' }, noHome, '/srv/kavka/data'],
  [{ XDG_DATA_HOME: 'relative', TMPDIR: '/tmp' }, () => '/home/ann', '/home/ann/.local/share/kavka/data'],
  [{}, noHome, '/var/lib/kavka'],
])('the default log directory with %j lasts', (environment, home, expected) => {
  expect(defaultLogDir(environment, home)).toBe(expected)
})
