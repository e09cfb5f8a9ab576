/** Adds the aborted transactions to a `read_committed` read. The records are returned with them or not at all. */
import { ErrorCode } from '@kavka/protocol'
import type { LogReadOutcome, LogReadRequest } from '../../partition-log.ts'
import type { LogState } from '../log-state.ts'
import { abortedBetween } from './aborted-lookup.ts'

type Reading = LogReadOutcome | Promise<LogReadOutcome>

/** `read` reads the records of `request`. */
export function readCommitted(log: LogState, request: LogReadRequest, read: () => Reading): Reading {
  const { contentVersion } = log
  const reading = read()
  if (!(reading instanceof Promise)) return withAborted(log, request, reading)
  return reading.then((outcome) => {
    // The transaction indexes must be those of the segments that the records came from.
    const isCurrent = log.contentVersion === contentVersion && request.startOffset >= log.logStartOffset
    if (outcome.kind !== 'read' || (isCurrent && log.unavailable() === null)) return withAborted(log, request, outcome)
    outcome.memory?.giveBack()
    return readCommitted(log, request, read)
  })
}

function withAborted(log: LogState, { startOffset }: LogReadRequest, outcome: LogReadOutcome): LogReadOutcome {
  if (outcome.kind !== 'read' || outcome.sizeBytes === 0) return outcome
  const aborted = log.guarded(() => abortedBetween(log, startOffset, outcome.nextOffset))
  if (aborted !== null) return { ...outcome, aborted }
  outcome.memory?.giveBack()
  const unavailable = log.unavailable()
  if (unavailable !== null) return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: unavailable }
  const message = `The aborted transactions of ${log.name} at offset ${startOffset} are unknown: ${log.corruption?.message}`
  return { kind: 'failed', errorCode: log.integrity.errorCodeOf(null), message }
}
