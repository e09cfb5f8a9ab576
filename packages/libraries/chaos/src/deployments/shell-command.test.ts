import { commandFor, runCommand } from './shell-command.ts'

test('replaces every placeholder', () => {
  expect(commandFor('ssh {host} stop {node} {node}', { nodeId: 2, host: 'k-2.test' })).toBe('ssh k-2.test stop 2 2')
})

test.each(['a;b', '-a', 'a b'])('rejects the advertised host %j', (host) => {
  expect(() => commandFor('ssh {host}', { nodeId: 2, host })).toThrow('invalid host name')
})

test('the error of a failed command does not quote the command', async () => {
  await expect(runCommand('exit 3', 'stop')).rejects.toThrow('The stop failed with exit code 3')
})

test('the stderr of a command is a file, which a closed terminal or pipe cannot break', async () => {
  await expect(runCommand('test -f /dev/stderr', 'start')).resolves.toBeUndefined()
})
