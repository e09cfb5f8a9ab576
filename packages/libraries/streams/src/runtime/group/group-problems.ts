/** Turns the coordinator's statuses and errors into the reasons why an application stops. */
import { BrokerError, UnsupportedVersionError } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { StreamsError, TopologyError } from '../../types/errors.ts'
import { METADATA_DELAY_MS } from '../base/lookups.ts'

export interface GroupStatus {
  readonly statusCode: number
  readonly statusDetail: string
}

interface Problem {
  readonly name: string
  /** How long the status may last before it stops the application. */
  readonly graceMs: number
  readonly advice: string
}

const CHANGED_TOPOLOGY = 'Stop all instances before you deploy a changed topology, or use a new applicationId'

/** The index is the status code. Other statuses, such as ASSIGNMENT_DELAYED, pass by themselves. */
const PROBLEMS: readonly Problem[] = [
  { name: 'STALE_TOPOLOGY', graceMs: 0, advice: CHANGED_TOPOLOGY },
  { name: 'MISSING_SOURCE_TOPICS', graceMs: METADATA_DELAY_MS, advice: 'Create the input topics before the start' },
  {
    name: 'INCORRECTLY_PARTITIONED_TOPICS',
    graceMs: 0,
    advice:
      'Joined topics need equal partition counts, and an internal topic needs the count of its input. ' +
      'If an input topic has gained partitions, its keys have moved. Read it with stream().repartition(), followed by ' +
      'toTable() for a table, and reset the application (kavka streams reset)',
  },
  {
    name: 'MISSING_INTERNAL_TOPICS',
    graceMs: 60_000,
    advice: 'Check replicationFactor, and that the principal has permission to create topics',
  },
  { name: 'SHUTDOWN_APPLICATION', graceMs: 0, advice: 'Read the log of that member, and stop all instances' },
]

export class StatusWatch {
  readonly #groupId: string
  #sinceMs = new Map<number, number>()

  constructor(groupId: string) {
    this.#groupId = groupId
  }

  /** Whether the last statuses allow a final assignment. */
  get isClear(): boolean {
    return this.#sinceMs.size === 0
  }

  /** Returns the statuses that are new. Throws if one has lasted too long. */
  update(statuses: readonly GroupStatus[], nowMs: number): GroupStatus[] {
    const before = this.#sinceMs
    this.#sinceMs = new Map(statuses.map(({ statusCode }) => [statusCode, before.get(statusCode) ?? nowMs]))
    for (const { statusCode, statusDetail } of statuses) {
      const problem = PROBLEMS[statusCode]
      if (problem === undefined || nowMs - (before.get(statusCode) ?? nowMs) < problem.graceMs) continue
      const detail = statusDetail.replace(/\.$/, '')
      throw new TopologyError(`Application ${this.#groupId} cannot run (${problem.name}): ${detail}. ${problem.advice}`)
    }
    return statuses.filter(({ statusCode }) => !before.has(statusCode))
  }
}

export function isFencedMember(error: unknown): error is BrokerError {
  const codes: number[] = [ErrorCode.FENCED_MEMBER_EPOCH, ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.GROUP_ID_NOT_FOUND]
  return error instanceof BrokerError && codes.includes(error.code)
}

export function isOtherTopology(error: unknown): boolean {
  return (
    error instanceof BrokerError && error.code === ErrorCode.INVALID_REQUEST && /topology update/i.test(error.message)
  )
}

export function heartbeatFailure(groupId: string, error: unknown): unknown {
  const failed = `Failed to join streams group ${groupId}`
  const code = error instanceof BrokerError ? error.code : null
  if (error instanceof UnsupportedVersionError || code === ErrorCode.UNSUPPORTED_VERSION) {
    const reason = 'the broker does not serve streams groups (KIP-1071). Use Kavka, or Apache Kafka 4.2 or later'
    return new StreamsError(`${failed}: ${reason}`, { cause: error })
  }
  if (!(error instanceof BrokerError)) return error
  if (isOtherTopology(error)) {
    const reason = 'the group has another topology, and the broker keeps it although the group is empty'
    const advice = `Run "kavka streams reset ${groupId}", or use a new applicationId`
    return new TopologyError(`${failed}: ${reason}. ${advice}`, { cause: error })
  }
  if (code === ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
    const advice = `Grant Create, Read, Write, Delete and AlterConfigs on topics with the prefix ${groupId}-, and Read on the inputs`
    return new StreamsError(`${failed} (${error.errorName}). ${advice}`, { cause: error })
  }
  const Failure = error.errorName.startsWith('STREAMS_') ? TopologyError : StreamsError
  return new Failure(`${failed} (${error.errorName}): ${error.message}`, { cause: error })
}
