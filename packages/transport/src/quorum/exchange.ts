/** The calls of the `Quorum` service, shared by client and server. */
import type { ServiceDefinition } from '@grpc/grpc-js'
import type { RaftMessage } from '@kavka/controller'
import { assertNever } from '@kavka/kernel'
import { passThrough } from '../service-provider.ts'

export const EXCHANGE_PATH = '/kavka.internal.v1.Quorum/Exchange'
export const DESCRIBE_PATH = '/kavka.internal.v1.Quorum/Describe'
/** The response header with which a node announces that it reads pings. Older versions end the stream on one. */
export const PINGS_HEADER = 'kavka-pings'

/**
 * The limit on unsent bytes per connection, large enough for several of the largest entries. Further messages are
 * dropped, and the Raft protocol retries.
 */
export const QUORUM_UNSENT_BYTES_MAX = 32 * 1024 * 1024

export const quorumServiceDefinition = {
  exchange: {
    path: EXCHANGE_PATH,
    requestStream: true,
    responseStream: true,
    requestSerialize: passThrough,
    requestDeserialize: passThrough,
    responseSerialize: passThrough,
    responseDeserialize: passThrough,
  },
  describe: {
    path: DESCRIBE_PATH,
    requestStream: false,
    responseStream: false,
    requestSerialize: passThrough,
    requestDeserialize: passThrough,
    responseSerialize: passThrough,
    responseDeserialize: passThrough,
  },
} satisfies ServiceDefinition

/** Requests use the stream that the sender opened. Responses use the stream on which the request arrived. */
export function directionOf(message: RaftMessage): 'request' | 'response' {
  switch (message.kind) {
    case 'vote-request':
    case 'begin-quorum-epoch':
    case 'end-quorum-epoch':
    case 'fetch-request':
    case 'fetch-snapshot-request':
      return 'request'
    case 'vote-response':
    case 'begin-quorum-epoch-response':
    case 'fetch-response':
    case 'fetch-snapshot-response':
      return 'response'
    default:
      return assertNever(message)
  }
}
