import { emptyProgram } from '../../empty-program.ts'
import { clientCommand } from '../../session/client-options.ts'
import { addClusterTestOptions, chosenNemeses } from './cluster-options.ts'
import type { ClusterTestOptions } from './cluster-options.ts'

const DEPLOYED = '-b a --stop-command {node} --start-command {node}'

function parse(line: string): ClusterTestOptions {
  const program = emptyProgram().configureOutput({ outputError: () => {} })
  return addClusterTestOptions(clientCommand(program, 'cluster', ''))
    .parse(line.split(' ').filter(Boolean), { from: 'user' })
    .opts()
}

test.each([
  ['', ['kill', 'pause', 'restart']],
  ['--kubernetes kafka -n test', ['kill', 'pause', 'restart']],
  ['--compose a.yaml -b a --faults pause', ['pause']],
  [DEPLOYED, ['restart']],
  [`${DEPLOYED} --kill-command {host}`, ['kill', 'restart']],
  [`${DEPLOYED} --faults kill`, ['kill']],
])('%j selects %j', (line, names) => {
  expect(chosenNemeses(parse(line))).toMatchObject(names.map((name) => ({ name })))
})

test.each([
  ['--watch', '--watch requires --brokers'],
  ['--stop-command {node}', '--stop-command requires --brokers'],
  ['-b a', 'requires --stop-command and --start-command, or --watch'],
  ['-b a --kill-command {node}', 'requires --start-command'],
  ['-b a --pause-command {node}', 'requires --resume-command'],
  [`${DEPLOYED} --kill-command all`, '--kill-command must contain {node}'],
  [`${DEPLOYED} --watch`, '--watch injects no faults'],
  [`${DEPLOYED} --faults kill-all`, 'only one node is down at a time'],
  ['--kubernetes a --compose b', '--kubernetes cannot be combined with --compose'],
  ['--compose a --kill-command {node}', '--compose cannot be combined with --kill-command'],
  ['--compose a --faults kill-all', 'only one node is down at a time'],
  ['--namespace a', '--namespace requires --kubernetes'],
  ['--kubernetes a --context=', '--context is empty'],
  ['--faults flood', "unknown fault 'flood'"],
  ['--duration 2h', 'between 1ms and 1h'],
  ['--partitions x', 'must be a whole number'],
])('rejects %j', (line, message) => {
  expect(() => chosenNemeses(parse(line))).toThrow(message)
})
