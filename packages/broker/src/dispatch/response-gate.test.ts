import type { Peer } from '@kavka/network'
import { ErrorCode } from '@kavka/protocol'
import type { ApiCall } from './api-call.ts'
import { noteRequest, withholds } from './response-gate.ts'

const CALL = { bound: { api: { isExtension: false } }, context: {} } as Pick<ApiCall, 'bound' | 'context'>

test.each([true, false])('a failed authentication is withheld only if it began before the restore (%s)', (isEarly) => {
  const peer = { role: 'broker' } as Peer
  for (const isAwaiting of [isEarly, false])
    noteRequest({ acknowledgmentsResume: () => null, isAwaitingRestore: () => isAwaiting }, peer)
  expect(withholds(peer, CALL, { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED })).toBe(isEarly)
  expect(withholds(peer, CALL, { errorCode: ErrorCode.NONE })).toBe(false)
})
