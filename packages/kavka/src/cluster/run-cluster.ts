import { performance } from 'node:perf_hooks'
import { systemScheduler, visibleText } from '@kavka/kernel'
import { commandWithout, ignoredVariablesWarning } from '../node/left-over-variables.ts'
import { bucketOfLocalCluster } from '../node/local-bucket.ts'
import { readableLine } from '../node/readable-line.ts'
import { stopSignal } from '../node/stop-signal.ts'
import { commandName, shellWord } from '../command-name.ts'
import type { ChildExit } from '../supervisor/child.ts'
import { UsageError } from '../usage-error.ts'
import { readClusterDirectory } from './cluster-directory.ts'
import type { ClusterMember } from './cluster-directory.ts'
import { ClusterPolicy } from './cluster-policy.ts'
import { lastLines } from './last-lines.ts'
import { checkLogFiles, memberArguments, startMember } from './member-process.ts'
import type { MemberProcess } from './member-process.ts'
import { restartHint } from './restart-hint.ts'
import { connectionOf, welcome } from './welcome.ts'

/**
 * Runs each node of a directory as a process and prints usage hints. Ctrl-C stops all nodes; a second Ctrl-C kills
 * them.
 */
export async function runCluster(directory: string, filesToApply?: readonly string[]): Promise<void> {
  const apply = filesToApply && (await import('../apply/apply-at-start.ts')).prepareApply(filesToApply)
  const running = new AbortController()
  const applyFailure = Promise.withResolvers<Error>()
  const members = readClusterDirectory(directory)
  const leftOver = ignoredVariablesWarning(process.env)
  if (leftOver !== null) process.stdout.write(`${leftOver}\n`)
  const startedMs = performance.now()
  const shared = bucketOfLocalCluster(members.map(({ settings }) => settings)).flatMap((pair) => [
    '--override',
    pair.join('='),
  ])
  checkLogFiles(members)
  const processes = new Map<ClusterMember, MemberProcess>()
  let hasServed = false
  const { supervisor, slots } = new ClusterPolicy(members, {
    scheduler: systemScheduler,
    spawn: (member, events) => processes.set(member, startMember(member, shared, events)).get(member)!,
    started: () => {
      const started = slots.flatMap(({ member, serving }) => (serving === null ? [] : { member, ...serving }))
      hasServed = started.length > 0
      const startedInMs = performance.now() - startedMs
      if (!hasServed) return
      const text = welcome(started, { nodeCount: members.length, startedInMs })
      if (apply === undefined) return void process.stdout.write(text)
      apply({ ...connectionOf(started), allowUnsecured: true, signal: running.signal }).then(
        (plan) => process.stdout.write(`\n${visibleText(plan)}${text}`),
        applyFailure.resolve,
      )
    },
    exited: (member, exit, consoleUrl) => {
      reportExit(member, processes.get(member)!, exit)
      if (exit.error !== undefined) return
      const words = memberArguments(member, shared).map(shellWord)
      const serverCommand = commandWithout(process.env, `${commandName()} server ${words.join(' ')}`)
      process.stdout.write(restartHint({ nodeId: member.settings.config.nodeId, hasServed, consoleUrl, serverCommand }))
    },
    print: (line) => void process.stdout.write(`${line}\n`),
  })
  const stopRequested = stopSignal(() => {
    for (const { child } of slots) child?.signal('SIGKILL')
    process.exit(130)
  })
  const ending = await Promise.race([stopRequested, supervisor.finished.then(() => true), applyFailure.promise])
  running.abort()
  if (ending === true && !hasServed) throw new UsageError('kavka: no node could start')
  process.stdout.write('\nStopping …\n')
  supervisor.stop()
  await supervisor.finished
  process.stdout.write('Stopped.\n')
  if (ending instanceof Error) throw ending
  if (slots.some(({ lastExit }) => lastExit?.code !== 0 && lastExit?.signal === null)) process.exitCode = 1
}

function reportExit(
  member: ClusterMember,
  { logFile, logFromByte, pid }: MemberProcess,
  { code, signal, error }: ChildExit,
): void {
  if (error !== undefined) return void process.stdout.write(`Failed to start the process of ${member.name}: ${error}\n`)
  const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`
  process.stdout.write(
    `${member.name} (process ${pid}) ${how}; its log is ${logFile}\n${
      signal === null
        ? lastLines(logFile, 5, logFromByte)
            .map((line) => `  ${readableLine(line, { colors: false }).trimEnd()}\n`)
            .join('')
        : ''
    }`,
  )
}
