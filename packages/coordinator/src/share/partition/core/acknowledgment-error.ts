/** Checks that a member holds every record that it acknowledges. */
import { ErrorCode } from '@kavka/protocol'
import type { AcknowledgedRange } from './acknowledge-type.ts'
import { DeliveryState } from './delivery-runs.ts'
import type { DeliveryRuns } from './delivery-runs.ts'

interface AcknowledgmentError {
  readonly errorCode: number
  readonly errorMessage: string
}

export function acknowledgmentError(
  runs: DeliveryRuns,
  memberId: string,
  ranges: readonly AcknowledgedRange[],
): AcknowledgmentError | null {
  for (const { firstOffset, lastOffset } of ranges) {
    if (lastOffset < runs.startOffset) continue
    if (runs.startOffset === runs.endOffset)
      return refused(
        ErrorCode.INVALID_RECORD_STATE,
        'Batch record not found. The base offset is not found in the cache.',
      )
    if (lastOffset >= runs.endOffset)
      return refused(
        ErrorCode.INVALID_REQUEST,
        'Batch record not found. The last offset in request is past acquired records.',
      )
    for (const run of runs.within(Math.max(firstOffset, runs.startOffset), lastOffset)) {
      if (run.state !== DeliveryState.acquired)
        return refused(
          ErrorCode.INVALID_RECORD_STATE,
          'The batch cannot be acknowledged. The record is not in acquired state.',
        )
      if (run.lock?.memberId !== memberId)
        return refused(ErrorCode.INVALID_RECORD_STATE, 'Member is not the owner of batch record')
    }
  }
  return null
}

function refused(errorCode: number, errorMessage: string): AcknowledgmentError {
  return { errorCode, errorMessage }
}
