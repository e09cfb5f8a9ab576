import { resolve } from 'node:path'
import { parseProperties, readPropertiesText } from '@kavka/kernel'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { findServers } from './running-servers.ts'
import type { RunningServer } from './running-servers.ts'

/**
 * `kafka-server-stop`: signals the local nodes to stop. `--node-id=1` or `--process-role=broker` selects among them.
 */
export function serverStop(args: readonly string[], { out, environment }: Terminal): number {
  const [nodeId, role] = ['node-id', 'process-role'].map((name) => valueOf(args, name))
  if (nodeId !== undefined && role !== undefined)
    out('When both node-id and process-role are provided, the value for node-id will take precedence\n')
  const servers = findServers()
  if (servers.length === 0) throw new Exit(1, 'No kafka server to stop\n', 'out')
  const signal = `SIG${(environment['SIGNAL'] ?? 'TERM').replace(/^SIG/, '')}` as NodeJS.Signals
  for (const server of servers) if (isMeant(server, nodeId, role)) process.kill(server.pid, signal)
  return 0
}

function valueOf(args: readonly string[], name: string): string | undefined {
  const prefix = `--${name}=`
  const index = args.indexOf(`--${name}`)
  return args.find((arg) => arg.startsWith(prefix))?.slice(prefix.length) ?? (index < 0 ? undefined : args[index + 1])
}

function isMeant(server: RunningServer, nodeId: string | undefined, role: string | undefined): boolean {
  if (nodeId === undefined && role === undefined) return true
  const properties = propertiesOf(server)
  return nodeId === undefined
    ? properties.get('process.roles') === role
    : (properties.get('node.id') ?? properties.get('broker.id')) === nodeId
}

/** Returns a node's properties file merged with its `--override` arguments. */
function propertiesOf({ directory, args }: RunningServer): ReadonlyMap<string, string> {
  const file = args.find((arg, index) => !arg.startsWith('-') && args[index - 1] !== '--override')
  const overrides = args.flatMap((arg, index) =>
    args[index - 1] === '--override' ? [/^([^=]*)=?([^]*)$/.exec(arg)!.slice(1) as [string, string]] : [],
  )
  try {
    return new Map([
      ...(file === undefined ? [] : parseProperties(readPropertiesText(resolve(directory, file)))),
      ...overrides,
    ])
  } catch {
    throw new Exit(
      1,
      'Can not find the configuration file in the current directory. ' +
        'Please make sure the kafka stop process and the start process are called in the same directory.\n',
      'out',
    )
  }
}
