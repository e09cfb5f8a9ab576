import { BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { comparePartitions, ErrorCode } from '@kavka/protocol'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import type { ReplicaDirectory } from './assignment-file.ts'
import { findReplicaDirectories } from './replica-directories.ts'
import type { ReplicaLogDirs } from './replica-directories.ts'

const PAUSE_MS = 100

/** Returns the status of each log directory move, one line per replica. */
export async function describeMoves(
  client: KafkaClient,
  wanted: readonly ReplicaDirectory[],
): Promise<{ lines: string[]; isAnyOngoing: boolean }> {
  const logDirsOf = await findReplicaDirectories(
    client,
    wanted.map((one) => ({ ...one, replicas: [one.broker] })),
  )
  const sorted = inBrokerOrder(wanted).map((one) => ({ one, place: logDirsOf(one, one.broker) }))
  return {
    lines: sorted.map(({ one, place }) => describeMove(one, place)),
    isAnyOngoing: sorted.some(({ place }) => place.current === undefined || place.future !== undefined),
  }
}

/** Returns the replicas that are moving to another log directory, each with its source directory. */
export async function findOngoingMoves(
  client: KafkaClient,
  wanted: readonly ReplicaDirectory[],
): Promise<ReplicaDirectory[]> {
  const logDirsOf = await findReplicaDirectories(
    client,
    wanted.map((one) => ({ ...one, replicas: [one.broker] })),
  )
  return wanted.flatMap((one) => {
    const { current, future } = logDirsOf(one, one.broker)
    return current === undefined || future === undefined ? [] : [{ ...one, directory: current }]
  })
}

/** Starts log directory moves, retrying for replicas that do not exist on their broker yet. */
export async function startMoves(
  client: KafkaClient,
  wanted: readonly ReplicaDirectory[],
  timeoutMs: number,
  terminal: Terminal,
): Promise<void> {
  const deadlineMs = client.scheduler.monotonicMs() + timeoutMs
  let pending = wanted
  for (;;) {
    const started = new Set<ReplicaDirectory>()
    for (const move of pending) if (await startMove(client, move)) started.add(move)
    for (const { directory, topic, partition, broker } of inBrokerOrder([...started])) {
      terminal.out(
        `Successfully started moving log directory to ${directory} for replica ${topic}-${partition} with broker ${broker} \n`,
      )
    }
    pending = pending.filter((move) => !started.has(move))
    if (pending.length === 0) return
    if (client.scheduler.monotonicMs() >= deadlineMs) {
      const names = inBrokerOrder(pending).map(replicaName).join(',')
      throw new Exit(
        1,
        `Timed out before log directory move${pending.length === 1 ? '' : 's'} could be started for: ${names}\n`,
        'out',
      )
    }
    await client.pause(PAUSE_MS)
  }
}

async function startMove(
  client: KafkaClient,
  { topic, partition, broker, directory }: ReplicaDirectory,
): Promise<boolean> {
  const { results } = await client.toBroker(broker, 'AlterReplicaLogDirs', {
    dirs: [{ path: directory, topics: [{ name: topic, partitions: [partition] }] }],
  })
  const code = results[0]?.partitions[0]?.errorCode ?? ErrorCode.NONE
  if (code === ErrorCode.REPLICA_NOT_AVAILABLE) return false
  if (code !== ErrorCode.NONE)
    throw new Error(`Failed to alter dir for ${topic}-${partition}-${broker}`, { cause: new BrokerError(code) })
  return true
}

function describeMove(move: ReplicaDirectory, { current, future }: ReplicaLogDirs): string {
  const { topic, partition, broker, directory } = move
  if (current === undefined)
    return `Partition ${topic}-${partition} cannot be found in any live log directory on broker ${broker}.`
  if (future === directory) return `Reassignment of replica ${replicaName(move)} is still in progress.`
  if (future !== undefined)
    return `Partition ${topic}-${partition} on broker ${broker} is being moved to log dir ${future} instead of ${directory}.`
  if (current === directory) return `Reassignment of replica ${replicaName(move)} completed successfully.`
  return `Partition ${topic}-${partition} on broker ${broker} is not being moved from log dir ${current} to ${directory}.`
}

function replicaName({ topic, partition, broker }: ReplicaDirectory): string {
  return `${topic}-${partition}-${broker}`
}

function inBrokerOrder(moves: readonly ReplicaDirectory[]): ReplicaDirectory[] {
  return moves.toSorted((a, b) => a.broker - b.broker || comparePartitions(a, b))
}
