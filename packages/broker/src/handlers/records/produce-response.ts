/** Builds the result of a Produce request from its rejections and the results of its appends. */
import { ErrorCode } from '@kavka/protocol'
import type { Encodable, ProduceResponse } from '@kavka/protocol'
import type { AppendResult } from '@kavka/replication'
import type { HandlerResult } from '../handler.ts'
import { leaderIdAndEpoch, NodeEndpoints } from '../node-endpoints.ts'
import type { BatchRejection } from './client-batch.ts'
import { countResults } from './produce-meters.ts'
import type { ProduceState } from './produce-state.ts'

type ProduceResult = HandlerResult<ProduceResponse>
type PartitionResponse = Encodable<ProduceResponse['responses'][number]['partitionResponses'][number]>

const CURRENT_LEADER_VERSION_MIN = 10

/** Waits for the acknowledgments, if anything was appended. The result releases the request's frame for reuse. */
export function respond(produce: ProduceState): ProduceResult | Promise<ProduceResult> {
  if (produce.earlyChecks !== null) return respondAfterChecks(produce, produce.earlyChecks.values())
  return produce.results?.then((results) => resultOf(produce, results)) ?? resultOf(produce, [])
}

/** A thread may still be checking a batch that was rejected for another reason. */
async function respondAfterChecks(produce: ProduceState, checks: Iterable<unknown>): Promise<ProduceResult> {
  const [results = []] = await Promise.all([produce.results ?? undefined, Promise.allSettled(checks)])
  return resultOf(produce, results)
}

function resultOf(produce: ProduceState, results: readonly AppendResult[]): ProduceResult {
  const { request, context, services, entries, rejections, threadMs } = produce
  countResults(services.topicMeters, entries, results)
  if (request.acks === 0) {
    const failed =
      rejections.find((rejection) => rejection !== null) ?? results.find(({ errorCode }) => errorCode !== 0)
    if (failed === undefined) return { kind: 'no-response', threadMs }
    const reason = `a Produce request with acks=0 failed with error code ${failed.errorCode}`
    return { kind: 'close', reason, threadMs }
  }
  const endpoints = new NodeEndpoints(services.image(), context.listener)
  const errorCodes: number[] = []
  let at = 0
  let entry = 0
  const responses = request.topicData.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionResponses: partitionData.map(({ index }) => {
      const rejection = rejections[at++]!
      const response =
        rejection === null
          ? appended(index, results[entry++]!, context.apiVersion, endpoints)
          : rejected(index, rejection)
      if (response.errorCode !== ErrorCode.NONE) errorCodes.push(response.errorCode!)
      return response
    }),
  }))
  return { kind: 'response', body: { responses, nodeEndpoints: endpoints.list() }, errorCodes, threadMs }
}

function appended(index: number, result: AppendResult, version: number, endpoints: NodeEndpoints): PartitionResponse {
  const { errorCode, errorMessage, baseOffset, logAppendTimeMs, logStartOffset, recordErrors, currentLeader } = result
  const response = { index, errorCode, errorMessage, baseOffset, logAppendTimeMs, logStartOffset }
  if (errorCode === ErrorCode.NONE) return response
  const failure = { ...response, recordErrors: wireRecordErrors(recordErrors) }
  if (currentLeader === null || version < CURRENT_LEADER_VERSION_MIN) return failure
  endpoints.add(currentLeader)
  return { ...failure, currentLeader: leaderIdAndEpoch(currentLeader) }
}

function rejected(index: number, { errorCode, message, recordErrors = [] }: BatchRejection): PartitionResponse {
  return { index, errorCode, errorMessage: message, baseOffset: -1, recordErrors: wireRecordErrors(recordErrors) }
}

function wireRecordErrors(errors: AppendResult['recordErrors']): NonNullable<PartitionResponse['recordErrors']> {
  return errors.map(({ batchIndex, message }) => ({ batchIndex, batchIndexErrorMessage: message }))
}
