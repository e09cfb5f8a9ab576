/** Each experiment injects one fault while the request that it harms most is waiting at a broker. */
import { assert, sleep } from '@kavka/kernel'
import type { AppOptions } from './app-options.ts'
import { ConsumerWorkload } from './consumer-workload.ts'
import { killAfterCommit } from './kill-after-commit.ts'
import type { SandboxNode } from './sandbox.ts'
import type { HeldRequest } from './traffic.ts'
import type { Trial } from './trial.ts'
import type { Baseline, Workload } from './workload.ts'

export interface Experiment {
  readonly name: string
  readonly description: string
  /** Runs only if the user names it. */
  readonly isOptional?: boolean
  readonly needs?: 'input' | 'commits' | 'group' | 'writes'
  /** Resolves with a reason if the experiment turns out not to apply. */
  readonly run: (trial: Trial, workload: Workload, baseline: Baseline) => Promise<string | void>
}

/** Long enough to use up retries that have no backoff. */
const OUTAGE_MS = 5_000
const MALFORMED_VALUE = '{"malformed'

export const APP_EXPERIMENTS: readonly Experiment[] = [
  {
    name: 'kill-after-commit',
    description: 'delay the output, and kill the program just after a commit',
    needs: 'commits',
    run: killAfterCommit,
  },
  {
    name: 'kill-before-commit',
    description: 'kill the program just before a commit',
    needs: 'input',
    run: killBeforeCommit,
  },
  {
    name: 'second-instance',
    description: 'start a second instance while the first has a backlog',
    needs: 'group',
    run: startSecondInstance,
  },
  { name: 'kill-leader', description: 'kill a leader before it stores a write', run: atLeader(killLeader) },
  {
    name: 'isolate-leader',
    description: 'isolate a leader before it replicates a write',
    run: atLeader(isolateLeader),
  },
  {
    name: 'freeze-leader',
    description: 'freeze a leader with its connections open',
    isOptional: true,
    run: atLeader(freezeLeader),
  },
  {
    name: 'move-coordinator',
    description: 'move the coordinator during a commit',
    needs: 'commits',
    run: moveCoordinator,
  },
  { name: 'drop-request', description: 'drop a write before it is stored', needs: 'writes', run: dropRequest },
  { name: 'drop-response', description: 'store a write and drop its response', needs: 'writes', run: dropResponse },
  {
    name: 'reject-writes',
    description: 'reject the output for 5 s, so that the handler fails',
    isOptional: true,
    needs: 'writes',
    run: rejectWrites,
  },
  {
    name: 'malformed-record',
    description: 'feed a record that cannot be parsed',
    isOptional: true,
    needs: 'input',
    run: feedMalformedRecord,
  },
]

export function reasonToSkip({ needs }: Experiment, { input }: AppOptions, baseline: Baseline): string | null {
  if (needs === undefined) return null
  if (needs === 'writes') return baseline.writes ? null : 'The program writes to no output topic.'
  if (input === null) return 'The program has no input topic.'
  if (needs === 'commits' && baseline.commits === 'none') return 'The program commits no offsets.'
  return needs === 'group' && !baseline.joinsGroup ? 'The program joins no consumer group.' : null
}

function killBeforeCommit(trial: Trial, workload: Workload, baseline: Baseline): Promise<void> {
  if (baseline.commits === 'none')
    trial.untested.push({
      subject: 'a crash between storing the output and the offset',
      reason: 'The program commits no offsets to the cluster, so the test cannot time the kill.',
      advice: 'Check that the program stores both in one transaction, or stores the offset last.',
    })
  return workload.at(baseline.commits === 'none' ? leaderMoment(baseline) : 'commit', async (request) => {
    trial.noteFault(`Killed the program just before ${request.description}.`)
    await trial.killProgram()
    request.close()
  })
}

async function startSecondInstance(trial: Trial, workload: Workload): Promise<string | void> {
  assert(workload instanceof ConsumerWorkload, 'a program with a group has an input')
  const members = await trial.memberCount()
  const second = trial.program.start()
  trial.note('Started a second instance.')
  let admit: (() => Promise<void>) | null = null
  trial.traffic.trap('join', (join) => {
    trial.noteFault(`A second instance joined ${join.description} while the first had a backlog.`)
    admit = () => join.respond()
  })
  await trial.until(() => admit !== null || second.exit !== null)
  if (trial.fault === null)
    return `The second instance ${second.exit ?? 'joined no group'}. KAVKA_CHAOS_INSTANCE can give each instance its own port.`
  await workload.feed()
  void admit!()
  await trial.until(async () => {
    await workload.keepBusy()
    return trial.program.exited !== null || ((await trial.memberCount()) > members && !(await trial.isRebalancing()))
  })
}

function leaderMoment({ writes }: Baseline): 'write' | 'fetch' {
  return writes ? 'write' : 'fetch'
}

function noteUnwatchedWrites({ traffic, untested }: Trial, { writes }: Baseline): void {
  if (writes || traffic.writtenTopics.size === 0) return
  untested.push({
    subject: `writes to ${[...traffic.writtenTopics].join(', ')}`,
    reason: 'The test follows only the writes to output topics, so the fault hit a fetch.',
    advice: 'Name the topics with --output.',
  })
}

/** Injects the fault into the leader that receives the next write, or the next fetch if the program writes nothing. */
function atLeader(fault: (trial: Trial, node: SandboxNode, request: HeldRequest) => Promise<void>): Experiment['run'] {
  return (trial, workload, baseline) => {
    noteUnwatchedWrites(trial, baseline)
    return workload.at(leaderMoment(baseline), (request) => fault(trial, trial.cluster.node(request.nodeId), request))
  }
}

async function killLeader(trial: Trial, node: SandboxNode, request: HeldRequest): Promise<void> {
  const { nodeId, description } = request
  trial.noteFault(`Killed broker ${nodeId} when it received ${description}.`)
  await node.kill()
  request.close()
  await trial.cluster.failedOver(nodeId)
  await node.start()
  trial.note(`Restarted broker ${nodeId} after the failover.`)
}

async function isolateLeader(trial: Trial, node: SandboxNode, request: HeldRequest): Promise<void> {
  const { nodeId, description, writes } = request
  trial.noteFault(`Isolated broker ${nodeId} from the other brokers when it received ${description}.`)
  node.isolate()
  const responded = request.respond()
  // With acks=all, the response comes only after the failover.
  if (writes[0]?.acks === 1) await responded
  await trial.cluster.failedOver(nodeId)
  node.rejoin()
  trial.note(`Reconnected broker ${nodeId} after the failover.`)
}

async function freezeLeader(trial: Trial, node: SandboxNode, request: HeldRequest): Promise<void> {
  const { nodeId, description } = request
  trial.noteFault(`Froze broker ${nodeId} when it received ${description}.`)
  node.pause()
  await trial.cluster.failedOver(nodeId)
  await sleep(trial.deps.scheduler, OUTAGE_MS)
  node.resume()
  void request.respond()
  trial.note(`Resumed broker ${nodeId} ${OUTAGE_MS / 1_000} s after the failover.`)
}

function moveCoordinator(trial: Trial, workload: Workload): Promise<void> {
  return workload.at('commit', async (commit) => {
    const { nodeId, description } = commit
    const node = trial.cluster.node(nodeId)
    trial.noteFault(`Shut down the coordinator, broker ${nodeId}, when it received ${description}.`)
    await Promise.all([node.stop(), trial.cluster.failedOver(nodeId).then(() => void commit.respond())])
    await node.start()
    trial.note(`Restarted broker ${nodeId}.`)
  })
}

/** A dead leader also disturbs the consumer, whose redelivery can hide an ignored write error. This fault does not. */
function dropRequest(trial: Trial, workload: Workload): Promise<void> {
  return workload.at('write', (write) => {
    trial.noteFault(`Broker ${write.nodeId} closed the connection instead of storing ${write.description}.`)
    write.close()
    return Promise.resolve()
  })
}

function dropResponse(trial: Trial, workload: Workload): Promise<void> {
  return workload.at('write', async (write) => {
    trial.noteFault(`Broker ${write.nodeId} stored ${write.description} and closed the connection without a response.`)
    await write.execute()
    write.close()
  })
}

/** No client retries this error, so it reaches the program. */
function rejectWrites(trial: Trial, workload: Workload): Promise<void> {
  return workload.at('write', async (write) => {
    const { topic } = write.writes[0]!
    const error = 'TOPIC_AUTHORIZATION_FAILED'
    trial.noteFault(`Rejected all writes to ${topic} with ${error} for ${OUTAGE_MS / 1_000} s.`)
    const fault = trial.cluster.answer('Produce', { error, topic, times: Infinity })
    write.close()
    await sleep(trial.deps.scheduler, OUTAGE_MS)
    fault.cancel()
  })
}

function feedMalformedRecord(trial: Trial): Promise<void> {
  trial.noteFault(`Wrote the value ${MALFORMED_VALUE} to ${trial.options.input}-0.`)
  return trial.writeInput([{ key: 'malformed', value: MALFORMED_VALUE, partition: 0 }])
}
