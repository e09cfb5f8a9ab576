import type { BrokerView } from '@kavka/client'
import type { Deployment, NodeAction, NodeControl } from './deployment.ts'
import { commandFor, runCommand } from './shell-command.ts'

/** Shell commands with the placeholders `{node}` and `{host}`. `kill` falls back to `stop`. */
export type NodeCommands = { readonly [Name in NodeAction as `${Name}Command`]?: string | null }

/** Controls the nodes through the user's shell commands. */
export function commandDeployment(commands: NodeCommands): Deployment {
  return {
    controlsOf(brokers) {
      for (const action of ['stop', 'kill', 'pause'] as const) {
        const template = commands[`${action}Command`]
        if (!template?.includes('{host}')) continue
        if (new Set(brokers.map((broker) => commandFor(template, broker))).size < brokers.length)
          throw new Error(`Several nodes advertise the same host, so --${action}-command must contain {node}`)
      }
      return brokers.map((broker) => controlOf(broker, commands))
    },
  }
}

function controlOf(broker: BrokerView, commands: NodeCommands): NodeControl {
  const given = (action: NodeAction): NodeAction => (action === 'kill' && !commands.killCommand ? 'stop' : action)
  const flag = (action: NodeAction): string => `--${given(action)}-command`
  const command = (action: NodeAction): string => {
    const template = commands[`${given(action)}Command`]
    if (!template) throw new Error(`This fault requires ${flag(action)}`)
    return commandFor(template, broker)
  }
  return {
    restartsItself: false,
    run: (action) => runCommand(command(action), `${flag(action)} of node ${broker.nodeId}`),
    label: (action) => `its ${flag(action)}`,
    manualCommand: command,
  }
}
