/** `kavka server` with `kavka.processes`: this process supervises, and each broker is a child process. */
import { spawn } from 'node:child_process'
import { availableParallelism, totalmem } from 'node:os'
import { fileURLToPath } from 'node:url'
import { systemScheduler } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { disableDumpSignals } from '../node/dump-signals.ts'
import { createLogger, standardErrorOutput } from '../node/logger.ts'
import type { LoadedNodeSettings } from '../node/node-settings.ts'
import { runNode } from '../node/run-node.ts'
import { stopSignal } from '../node/stop-signal.ts'
import { SUPERVISED_VARIABLE } from '../node/supervisor-channel.ts'
import { UsageError } from '../usage-error.ts'
import { childModeOf, forwardOutput } from './child-output.ts'
import { HostSupervisor } from './host-supervisor.ts'
import type { Child, ChildEvents } from './host-supervisor.ts'
import type { FromChild } from './messages.ts'
import { processCount } from './process-count.ts'
import { CHILD_VARIABLE, furtherDirectoriesOf, namesIn } from './process-names.ts'
import { planProcesses } from './process-properties.ts'

const kavkaCommand = fileURLToPath(new URL('../../bin/kavka.cjs', import.meta.url))

export async function runHost(settings: LoadedNodeSettings): Promise<void> {
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity)
  const stored = furtherDirectoriesOf(settings).map((one) => ({ ...one, names: namesIn(one.path) }))
  const counted = valueOf(processCount(settings.config, { cores: availableParallelism(), memoryBytes }, stored))
  const warnings = [...settings.warnings, ...counted.warnings]
  if (counted.count === 1) return runNode({ ...settings, warnings })
  if (process.env[SUPERVISED_VARIABLE] !== undefined)
    throw new UsageError('kavka: kavka.processes works only with `kavka server`, not with `kavka cluster`')
  const plans = valueOf(planProcesses(settings, counted.count))
  const output = standardErrorOutput(process.env)
  const logger = createLogger(process.env, output)
  disableDumpSignals(logger)
  for (const warning of warnings) logger.warn(warning)
  logger.info(`Starting ${plans.length} broker processes: ${plans.map(({ nodeId }) => nodeId).join(', ')}`)
  const supervisor = new HostSupervisor(plans, {
    scheduler: systemScheduler,
    logger,
    spawn: (events) => spawnChild(events, (line) => output.writeFormatted(line)),
    print: (text) => void process.stdout.write(text),
  })
  void stopSignal(() => process.exit(130)).then(() => supervisor.stop())
  valueOf(await supervisor.run())
}

function spawnChild(events: ChildEvents, writeLine: (line: string) => void): Child {
  const child = spawn(process.execPath, [...process.execArgv, kavkaCommand, 'server'], {
    stdio: ['ignore', childModeOf(1), childModeOf(2), 'ipc'],
    env: { ...process.env, [CHILD_VARIABLE]: '1' },
  })
  forwardOutput(child, writeLine)
  child.on('message', (message: FromChild) => events.message(message))
  // `close` follows the child's last output, which explains a failed start.
  child.on('close', (code, signal) => {
    if (child.pid !== undefined) events.exit(code === 0 ? null : (signal ?? `exit code ${code}`))
  })
  // A process that could not be created has no exit code.
  child.on('error', ({ message }) => child.pid === undefined && events.exit(message))
  return {
    // The callback ignores the error that occurs if the child has just exited.
    send: (message) => void child.send(message, () => {}),
    kill: () => void child.kill('SIGKILL'),
  }
}

function valueOf<T>(result: Result<T, string>): T {
  if (!result.ok) throw new UsageError(`kavka: ${result.error}`)
  return result.value
}
