import { performance } from 'node:perf_hooks'
import { commandWithout, ignoredVariablesWarning } from '../node/left-over-variables.ts'
import { bucketOfLocalCluster } from '../node/local-bucket.ts'
import { readableLine } from '../node/readable-line.ts'
import { stopSignal } from '../node/stop-signal.ts'
import { commandName } from '../command-name.ts'
import { UsageError } from '../usage-error.ts'
import { readClusterDirectory } from './cluster-directory.ts'
import { startMembers } from './member-process.ts'
import type { MemberExit, MemberProcess } from './member-process.ts'
import { lastLines } from './last-lines.ts'
import { startedMember } from './started-member.ts'
import { ClusterSupervisor } from './supervisor.ts'
import { welcome } from './welcome.ts'

/**
 * Runs each node of a directory as a process and prints usage hints. Ctrl-C stops all nodes; a second Ctrl-C kills
 * them.
 */
export async function runCluster(directory: string): Promise<void> {
  const members = readClusterDirectory(directory)
  const leftOver = ignoredVariablesWarning(process.env)
  if (leftOver !== null) process.stdout.write(`${leftOver}\n`)
  const startedMs = performance.now()
  const shared = bucketOfLocalCluster(members.map(({ settings }) => settings)).flatMap((pair) => [
    '--override',
    pair.join('='),
  ])
  const processes = startMembers(members, shared)
  let hasServed = false
  const supervisor = new ClusterSupervisor(processes, {
    start: (member) => startMembers([member], shared)[0]!,
    exited: (one, exit) => reportExit(one, exit, hasServed, shared),
    print: (line) => process.stdout.write(`${line}\n`),
  })
  const stopRequested = stopSignal(() => {
    void supervisor.stop('SIGKILL')
    process.exit(130)
  })
  const serving = await Promise.race([Promise.all(processes.map((one) => one.serving)), stopRequested.then(() => null)])
  if (serving !== null) {
    const started = members.flatMap((member, index) =>
      serving[index] === null ? [] : startedMember(member, serving[index]!),
    )
    if (started.length === 0) throw new UsageError('kavka: no node could start')
    hasServed = true
    process.stdout.write(welcome(started, { nodeCount: members.length, startedInMs: performance.now() - startedMs }))
    await Promise.race([stopRequested, supervisor.allExited])
  }
  process.stdout.write('\nStopping …\n')
  const exits = await supervisor.stop('SIGTERM')
  process.stdout.write('Stopped.\n')
  if (exits.some((exit) => exit.code !== 0 && exit.signal === null)) process.exitCode = 1
}

function reportExit(
  { member, logFile, logFromByte, pid }: MemberProcess,
  { code, signal }: MemberExit,
  hasServed: boolean,
  shared: readonly string[],
): void {
  const words = [member.file, ...shared.map((word) => (/^[\w./:=\\-]+$/.test(word) ? word : `'${word}'`))]
  const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`
  process.stdout.write(
    `${member.name} (process ${pid}) ${how}; its log is ${logFile}\n${
      signal === null
        ? lastLines(logFile, 5, logFromByte)
            .map((line) => `  ${readableLine(line, { colors: false }).trimEnd()}\n`)
            .join('')
        : ''
    }` +
      `  ${hasServed ? 'restart it with' : 'fix the error, then start it with'}: ${commandWithout(process.env, `${commandName()} server ${words.join(' ')}`)}\n`,
  )
}
