/** `kavka server` with `kavka.processes`: this process supervises, and each broker is a child process. */
import { systemScheduler } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { AfterStart } from '../node/apply-option.ts'
import { disableDumpSignals } from '../node/dump-signals.ts'
import { createLogger, standardErrorOutput } from '../node/logger.ts'
import type { LoadedNodeSettings } from '../node/node-settings.ts'
import { runNode } from '../node/run-node.ts'
import { stopSignal } from '../node/stop-signal.ts'
import { SUPERVISED_VARIABLE } from '../node/supervisor-channel.ts'
import { SERVER_ARGUMENTS, spawnChild } from '../supervisor/child.ts'
import type { Child, ChildEvents } from '../supervisor/child.ts'
import { UsageError } from '../usage-error.ts'
import { childModeOf, forwardOutput } from './child-output.ts'
import { HostPolicy } from './host-policy.ts'
import { hostProcessCount } from './host-process-count.ts'
import { CHILD_VARIABLE } from './process-names.ts'
import { planProcesses } from './process-properties.ts'

export async function runHost(settings: LoadedNodeSettings, afterStart?: AfterStart): Promise<void> {
  const counted = valueOf(hostProcessCount(settings))
  const warnings = [...settings.warnings, ...counted.warnings]
  if (counted.count === 1) return runNode({ ...settings, warnings }, null, afterStart)
  if (process.env[SUPERVISED_VARIABLE] !== undefined)
    throw new UsageError('kavka: kavka.processes works only with `kavka server`, not with `kavka cluster`')
  const plans = valueOf(planProcesses(settings, counted.count))
  const output = standardErrorOutput(process.env)
  const logger = createLogger(process.env, output)
  disableDumpSignals(logger)
  for (const warning of warnings) logger.warn(warning)
  logger.info(`Starting ${plans.length} broker processes: ${plans.map(({ nodeId }) => nodeId).join(', ')}`)
  const running = new AbortController()
  const host = new HostPolicy(plans, {
    scheduler: systemScheduler,
    logger,
    spawn: (events) => spawnBroker(events, (line) => output.writeFormatted(line)),
    print: (text) => {
      if (afterStart === undefined) process.stdout.write(text)
      else void afterStart(null, running.signal).then(() => process.stdout.write(text))
    },
  })
  void stopSignal(() => process.exit(130)).then(() => host.supervisor.stop())
  valueOf(await host.run().finally(() => running.abort()))
}

function spawnBroker(events: ChildEvents, writeLine: (line: string) => void): Child {
  const child = spawnChild(
    [...process.execArgv, ...SERVER_ARGUMENTS],
    { stdio: ['ignore', childModeOf(1), childModeOf(2), 'ipc'], env: { ...process.env, [CHILD_VARIABLE]: '1' } },
    events,
  )
  forwardOutput(child, writeLine)
  return child
}

function valueOf<T>(result: Result<T, string>): T {
  if (!result.ok) throw new UsageError(`kavka: ${result.error}`)
  return result.value
}
