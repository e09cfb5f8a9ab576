/** Encodes the pings and pongs that share a stream with Raft messages (proto/kavka/internal/v1/raft.proto). */
import type { LivenessMessage, RaftMessage } from '@kavka/controller'
import type { LeaderEpoch, NodeId } from '@kavka/protocol'
import { decodeRaftMessage as decodeWire, encodeRaftMessage as encodeWire } from '../gen/raft.ts'
import { decodeProto, encodeProto } from '../proto-runtime.ts'
import { raftMessageFrom } from './raft-message-codec.ts'

const ABSENT = new Uint8Array()

/** The headers of the stream have already established the cluster and the receiver. */
export function encodeLivenessMessage(from: NodeId, message: LivenessMessage): Buffer {
  const envelope = { clusterId: '', from, to: 0, directoryId: ABSENT, isDynamic: false, log: null }
  return message.kind === 'ping'
    ? encodeProto(encodeWire, { ...envelope, epoch: 0, body: { kind: 'ping', value: message } })
    : encodeProto(encodeWire, { ...envelope, epoch: message.epoch, body: { kind: 'pong', value: message } })
}

/** Throws WireDecodeError if `bytes` is not a valid message. */
export function decodeExchanged(bytes: Uint8Array): RaftMessage | (LivenessMessage & { readonly from: NodeId }) {
  const message = decodeProto(decodeWire, bytes)
  const { body } = message
  const from = message.from as NodeId
  if (body?.kind === 'ping') return { kind: 'ping', from, ...body.value, voters: body.value.voters as NodeId[] }
  if (body?.kind !== 'pong') return raftMessageFrom(message)
  const { sequence, voters } = body.value
  const lost = body.value.lost.map((broker) => ({ ...broker, brokerId: broker.brokerId as NodeId }))
  const clocks = body.value.clocks.map((clock) => ({ ...clock, nodeId: clock.nodeId as NodeId }))
  return { kind: 'pong', from, sequence, epoch: message.epoch as LeaderEpoch, voters: voters as NodeId[], lost, clocks }
}
