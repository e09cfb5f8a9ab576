// Generated from proto/kavka/internal/v1/raft.proto by scripts/gen-proto.mjs. Do not edit.
import type { Reader, Writer } from 'protobufjs'
import { NO_BYTES, enumLabel, exactEnd, roomFor, safeInteger } from '../proto-runtime.ts'

export type VotePhase = 'pre-vote' | 'vote'

const votePhaseNumbers: Readonly<Record<VotePhase, number>> = { 'pre-vote': 1, 'vote': 2 }
const votePhaseLabels: ReadonlyMap<number, VotePhase> = new Map([[1, 'pre-vote'], [2, 'vote']])

export type EntryKind = 'leader-change' | 'data' | 'voters'

const entryKindNumbers: Readonly<Record<EntryKind, number>> = { 'leader-change': 1, 'data': 2, 'voters': 3 }
const entryKindLabels: ReadonlyMap<number, EntryKind> = new Map([[1, 'leader-change'], [2, 'data'], [3, 'voters']])

export type QuorumError = 'fenced-leader-epoch' | 'not-leader' | 'snapshot-not-found' | 'position-out-of-range'

const quorumErrorNumbers: Readonly<Record<QuorumError, number>> = { 'fenced-leader-epoch': 1, 'not-leader': 2, 'snapshot-not-found': 3, 'position-out-of-range': 4 }
const quorumErrorLabels: ReadonlyMap<number, QuorumError> = new Map([[1, 'fenced-leader-epoch'], [2, 'not-leader'], [3, 'snapshot-not-found'], [4, 'position-out-of-range']])

export type DescribeControllerRequest = Readonly<Record<string, never>>

export function encodeDescribeControllerRequest(_message: DescribeControllerRequest, writer: Writer): Writer {
  return writer
}

export function decodeDescribeControllerRequest(reader: Reader, end: number): DescribeControllerRequest {
  while (reader.pos < end) {
    reader.skipType(reader.uint32() & 7)
  }
  exactEnd(reader, end)
  return {}
}

export interface ControllerDescription {
  readonly clusterId: string
  readonly nodeId: number
  readonly isDynamic: boolean
  readonly controllers: readonly ControllerAddress[]
  readonly isOnlyVoter: boolean
  readonly log: LogIdentity | null
  readonly progress: QuorumProgress | null
}

export function encodeControllerDescription(message: ControllerDescription, writer: Writer): Writer {
  if (message.clusterId !== '') writer.uint32(10).string(message.clusterId)
  if (message.nodeId !== 0) writer.uint32(16).int32(message.nodeId)
  if (message.isDynamic) writer.uint32(24).bool(message.isDynamic)
  for (const element of message.controllers) encodeControllerAddress(element, writer.uint32(34).fork()).ldelim()
  if (message.isOnlyVoter) writer.uint32(40).bool(message.isOnlyVoter)
  if (message.log !== null) encodeLogIdentity(message.log, writer.uint32(50).fork()).ldelim()
  if (message.progress !== null) encodeQuorumProgress(message.progress, writer.uint32(58).fork()).ldelim()
  return writer
}

export function decodeControllerDescription(reader: Reader, end: number): ControllerDescription {
  let clusterId: string = ''
  let nodeId: number = 0
  let isDynamic: boolean = false
  const controllers: ControllerAddress[] = []
  let isOnlyVoter: boolean = false
  let log: LogIdentity | null = null
  let progress: QuorumProgress | null = null
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 10:
        clusterId = reader.string()
        break
      case 16:
        nodeId = reader.int32()
        break
      case 24:
        isDynamic = reader.bool()
        break
      case 34:
        roomFor(controllers).push(decodeControllerAddress(reader, reader.uint32() + reader.pos))
        break
      case 40:
        isOnlyVoter = reader.bool()
        break
      case 50:
        log = decodeLogIdentity(reader, reader.uint32() + reader.pos)
        break
      case 58:
        progress = decodeQuorumProgress(reader, reader.uint32() + reader.pos)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { clusterId, nodeId, isDynamic, controllers, isOnlyVoter, log, progress }
}

export interface QuorumProgress {
  readonly epoch: number
  readonly isLeader: boolean
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly voterIds: readonly number[]
}

export function encodeQuorumProgress(message: QuorumProgress, writer: Writer): Writer {
  if (message.epoch !== 0) writer.uint32(8).int32(message.epoch)
  if (message.isLeader) writer.uint32(16).bool(message.isLeader)
  if (message.logEndOffset !== 0) writer.uint32(24).int64(message.logEndOffset)
  if (message.highWatermark !== 0) writer.uint32(32).int64(message.highWatermark)
  if (message.voterIds.length > 0) {
    writer.uint32(42).fork()
    for (const element of message.voterIds) writer.int32(element)
    writer.ldelim()
  }
  return writer
}

export function decodeQuorumProgress(reader: Reader, end: number): QuorumProgress {
  let epoch: number = 0
  let isLeader: boolean = false
  let logEndOffset: number = 0
  let highWatermark: number = 0
  const voterIds: number[] = []
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        epoch = reader.int32()
        break
      case 16:
        isLeader = reader.bool()
        break
      case 24:
        logEndOffset = safeInteger(reader.int64())
        break
      case 32:
        highWatermark = safeInteger(reader.int64())
        break
      case 40:
        roomFor(voterIds).push(reader.int32())
        break
      case 42: {
        const packedEnd = reader.uint32() + reader.pos
        while (reader.pos < packedEnd) roomFor(voterIds).push(reader.int32())
        break
      }
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { epoch, isLeader, logEndOffset, highWatermark, voterIds }
}

export interface LogIdentity {
  readonly id: string | null
  readonly proposedId: string | null
  readonly hasMetadata: boolean
  readonly hasTopics: boolean
}

export function encodeLogIdentity(message: LogIdentity, writer: Writer): Writer {
  if (message.id !== null) writer.uint32(10).string(message.id)
  if (message.proposedId !== null) writer.uint32(18).string(message.proposedId)
  if (message.hasMetadata) writer.uint32(24).bool(message.hasMetadata)
  if (message.hasTopics) writer.uint32(32).bool(message.hasTopics)
  return writer
}

export function decodeLogIdentity(reader: Reader, end: number): LogIdentity {
  let id: string | null = null
  let proposedId: string | null = null
  let hasMetadata: boolean = false
  let hasTopics: boolean = false
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 10:
        id = reader.string()
        break
      case 18:
        proposedId = reader.string()
        break
      case 24:
        hasMetadata = reader.bool()
        break
      case 32:
        hasTopics = reader.bool()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { id, proposedId, hasMetadata, hasTopics }
}

export interface ControllerAddress {
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

export function encodeControllerAddress(message: ControllerAddress, writer: Writer): Writer {
  if (message.nodeId !== 0) writer.uint32(8).int32(message.nodeId)
  if (message.host !== '') writer.uint32(18).string(message.host)
  if (message.port !== 0) writer.uint32(24).uint32(message.port)
  return writer
}

export function decodeControllerAddress(reader: Reader, end: number): ControllerAddress {
  let nodeId: number = 0
  let host: string = ''
  let port: number = 0
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        nodeId = reader.int32()
        break
      case 18:
        host = reader.string()
        break
      case 24:
        port = reader.uint32()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { nodeId, host, port }
}

export interface RaftMessage {
  readonly clusterId: string
  readonly from: number
  readonly to: number
  readonly epoch: number
  readonly directoryId: Uint8Array
  readonly isDynamic: boolean
  readonly log: LogIdentity | null
  readonly body:
    | { readonly kind: 'voteRequest'; readonly value: VoteRequest }
    | { readonly kind: 'voteResponse'; readonly value: VoteResponse }
    | { readonly kind: 'beginQuorumEpoch'; readonly value: BeginQuorumEpoch }
    | { readonly kind: 'beginQuorumEpochResponse'; readonly value: BeginQuorumEpochResponse }
    | { readonly kind: 'endQuorumEpoch'; readonly value: EndQuorumEpoch }
    | { readonly kind: 'fetchRequest'; readonly value: FetchRequest }
    | { readonly kind: 'fetchResponse'; readonly value: FetchResponse }
    | { readonly kind: 'fetchSnapshotRequest'; readonly value: FetchSnapshotRequest }
    | { readonly kind: 'fetchSnapshotResponse'; readonly value: FetchSnapshotResponse }
    | { readonly kind: 'ping'; readonly value: Ping }
    | { readonly kind: 'pong'; readonly value: Pong }
    | null
}

export function encodeRaftMessage(message: RaftMessage, writer: Writer): Writer {
  if (message.clusterId !== '') writer.uint32(10).string(message.clusterId)
  if (message.from !== 0) writer.uint32(16).int32(message.from)
  if (message.to !== 0) writer.uint32(24).int32(message.to)
  if (message.epoch !== 0) writer.uint32(32).int32(message.epoch)
  if (message.directoryId.length > 0) writer.uint32(42).bytes(message.directoryId)
  if (message.isDynamic) writer.uint32(48).bool(message.isDynamic)
  if (message.log !== null) encodeLogIdentity(message.log, writer.uint32(58).fork()).ldelim()
  switch (message.body?.kind) {
    case 'voteRequest':
      encodeVoteRequest(message.body.value, writer.uint32(82).fork()).ldelim()
      break
    case 'voteResponse':
      encodeVoteResponse(message.body.value, writer.uint32(90).fork()).ldelim()
      break
    case 'beginQuorumEpoch':
      encodeBeginQuorumEpoch(message.body.value, writer.uint32(98).fork()).ldelim()
      break
    case 'beginQuorumEpochResponse':
      encodeBeginQuorumEpochResponse(message.body.value, writer.uint32(106).fork()).ldelim()
      break
    case 'endQuorumEpoch':
      encodeEndQuorumEpoch(message.body.value, writer.uint32(114).fork()).ldelim()
      break
    case 'fetchRequest':
      encodeFetchRequest(message.body.value, writer.uint32(122).fork()).ldelim()
      break
    case 'fetchResponse':
      encodeFetchResponse(message.body.value, writer.uint32(130).fork()).ldelim()
      break
    case 'fetchSnapshotRequest':
      encodeFetchSnapshotRequest(message.body.value, writer.uint32(138).fork()).ldelim()
      break
    case 'fetchSnapshotResponse':
      encodeFetchSnapshotResponse(message.body.value, writer.uint32(146).fork()).ldelim()
      break
    case 'ping':
      encodePing(message.body.value, writer.uint32(154).fork()).ldelim()
      break
    case 'pong':
      encodePong(message.body.value, writer.uint32(162).fork()).ldelim()
      break
    case undefined:
  }
  return writer
}

export function decodeRaftMessage(reader: Reader, end: number): RaftMessage {
  let clusterId: string = ''
  let from: number = 0
  let to: number = 0
  let epoch: number = 0
  let directoryId: Uint8Array = NO_BYTES
  let isDynamic: boolean = false
  let log: LogIdentity | null = null
  let body: RaftMessage['body'] = null
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 10:
        clusterId = reader.string()
        break
      case 16:
        from = reader.int32()
        break
      case 24:
        to = reader.int32()
        break
      case 32:
        epoch = reader.int32()
        break
      case 42:
        directoryId = reader.bytes()
        break
      case 48:
        isDynamic = reader.bool()
        break
      case 58:
        log = decodeLogIdentity(reader, reader.uint32() + reader.pos)
        break
      case 82:
        body = { kind: 'voteRequest', value: decodeVoteRequest(reader, reader.uint32() + reader.pos) }
        break
      case 90:
        body = { kind: 'voteResponse', value: decodeVoteResponse(reader, reader.uint32() + reader.pos) }
        break
      case 98:
        body = { kind: 'beginQuorumEpoch', value: decodeBeginQuorumEpoch(reader, reader.uint32() + reader.pos) }
        break
      case 106:
        body = { kind: 'beginQuorumEpochResponse', value: decodeBeginQuorumEpochResponse(reader, reader.uint32() + reader.pos) }
        break
      case 114:
        body = { kind: 'endQuorumEpoch', value: decodeEndQuorumEpoch(reader, reader.uint32() + reader.pos) }
        break
      case 122:
        body = { kind: 'fetchRequest', value: decodeFetchRequest(reader, reader.uint32() + reader.pos) }
        break
      case 130:
        body = { kind: 'fetchResponse', value: decodeFetchResponse(reader, reader.uint32() + reader.pos) }
        break
      case 138:
        body = { kind: 'fetchSnapshotRequest', value: decodeFetchSnapshotRequest(reader, reader.uint32() + reader.pos) }
        break
      case 146:
        body = { kind: 'fetchSnapshotResponse', value: decodeFetchSnapshotResponse(reader, reader.uint32() + reader.pos) }
        break
      case 154:
        body = { kind: 'ping', value: decodePing(reader, reader.uint32() + reader.pos) }
        break
      case 162:
        body = { kind: 'pong', value: decodePong(reader, reader.uint32() + reader.pos) }
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { clusterId, from, to, epoch, directoryId, isDynamic, log, body }
}

export interface Ping {
  readonly sequence: number
  readonly brokerEpoch: number
  readonly voters: readonly number[]
  readonly wallMs: number | null
}

export function encodePing(message: Ping, writer: Writer): Writer {
  if (message.sequence !== 0) writer.uint32(8).int64(message.sequence)
  if (message.brokerEpoch !== 0) writer.uint32(16).int64(message.brokerEpoch)
  if (message.voters.length > 0) {
    writer.uint32(26).fork()
    for (const element of message.voters) writer.int32(element)
    writer.ldelim()
  }
  if (message.wallMs !== null) writer.uint32(32).int64(message.wallMs)
  return writer
}

export function decodePing(reader: Reader, end: number): Ping {
  let sequence: number = 0
  let brokerEpoch: number = 0
  const voters: number[] = []
  let wallMs: number | null = null
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        sequence = safeInteger(reader.int64())
        break
      case 16:
        brokerEpoch = safeInteger(reader.int64())
        break
      case 24:
        roomFor(voters).push(reader.int32())
        break
      case 26: {
        const packedEnd = reader.uint32() + reader.pos
        while (reader.pos < packedEnd) roomFor(voters).push(reader.int32())
        break
      }
      case 32:
        wallMs = safeInteger(reader.int64())
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { sequence, brokerEpoch, voters, wallMs }
}

export interface Pong {
  readonly sequence: number
  readonly voters: readonly number[]
  readonly lost: readonly LostBroker[]
  readonly clocks: readonly ClockReading[]
}

export function encodePong(message: Pong, writer: Writer): Writer {
  if (message.sequence !== 0) writer.uint32(8).int64(message.sequence)
  if (message.voters.length > 0) {
    writer.uint32(18).fork()
    for (const element of message.voters) writer.int32(element)
    writer.ldelim()
  }
  for (const element of message.lost) encodeLostBroker(element, writer.uint32(26).fork()).ldelim()
  for (const element of message.clocks) encodeClockReading(element, writer.uint32(34).fork()).ldelim()
  return writer
}

export function decodePong(reader: Reader, end: number): Pong {
  let sequence: number = 0
  const voters: number[] = []
  const lost: LostBroker[] = []
  const clocks: ClockReading[] = []
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        sequence = safeInteger(reader.int64())
        break
      case 16:
        roomFor(voters).push(reader.int32())
        break
      case 18: {
        const packedEnd = reader.uint32() + reader.pos
        while (reader.pos < packedEnd) roomFor(voters).push(reader.int32())
        break
      }
      case 26:
        roomFor(lost).push(decodeLostBroker(reader, reader.uint32() + reader.pos))
        break
      case 34:
        roomFor(clocks).push(decodeClockReading(reader, reader.uint32() + reader.pos))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { sequence, voters, lost, clocks }
}

export interface ClockReading {
  readonly nodeId: number
  readonly wallMs: number
}

export function encodeClockReading(message: ClockReading, writer: Writer): Writer {
  if (message.nodeId !== 0) writer.uint32(8).int32(message.nodeId)
  if (message.wallMs !== 0) writer.uint32(16).int64(message.wallMs)
  return writer
}

export function decodeClockReading(reader: Reader, end: number): ClockReading {
  let nodeId: number = 0
  let wallMs: number = 0
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        nodeId = reader.int32()
        break
      case 16:
        wallMs = safeInteger(reader.int64())
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { nodeId, wallMs }
}

export interface LostBroker {
  readonly brokerId: number
  readonly brokerEpoch: number
  readonly silentMs: number
}

export function encodeLostBroker(message: LostBroker, writer: Writer): Writer {
  if (message.brokerId !== 0) writer.uint32(8).int32(message.brokerId)
  if (message.brokerEpoch !== 0) writer.uint32(16).int64(message.brokerEpoch)
  if (message.silentMs !== 0) writer.uint32(24).int64(message.silentMs)
  return writer
}

export function decodeLostBroker(reader: Reader, end: number): LostBroker {
  let brokerId: number = 0
  let brokerEpoch: number = 0
  let silentMs: number = 0
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        brokerId = reader.int32()
        break
      case 16:
        brokerEpoch = safeInteger(reader.int64())
        break
      case 24:
        silentMs = safeInteger(reader.int64())
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { brokerId, brokerEpoch, silentMs }
}

export interface VoteRequest {
  readonly phase: VotePhase | null
  readonly lastEpoch: number
  readonly logEndOffset: number
}

export function encodeVoteRequest(message: VoteRequest, writer: Writer): Writer {
  if (message.phase !== null) writer.uint32(8).int32(votePhaseNumbers[message.phase])
  if (message.lastEpoch !== 0) writer.uint32(16).int32(message.lastEpoch)
  if (message.logEndOffset !== 0) writer.uint32(24).int64(message.logEndOffset)
  return writer
}

export function decodeVoteRequest(reader: Reader, end: number): VoteRequest {
  let phase: VotePhase | null = null
  let lastEpoch: number = 0
  let logEndOffset: number = 0
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        phase = enumLabel(votePhaseLabels, reader.int32(), 'VotePhase')
        break
      case 16:
        lastEpoch = reader.int32()
        break
      case 24:
        logEndOffset = safeInteger(reader.int64())
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { phase, lastEpoch, logEndOffset }
}

export interface VoteResponse {
  readonly phase: VotePhase | null
  readonly granted: boolean
  readonly leaderId: number | null
}

export function encodeVoteResponse(message: VoteResponse, writer: Writer): Writer {
  if (message.phase !== null) writer.uint32(8).int32(votePhaseNumbers[message.phase])
  if (message.granted) writer.uint32(16).bool(message.granted)
  if (message.leaderId !== null) writer.uint32(24).int32(message.leaderId)
  return writer
}

export function decodeVoteResponse(reader: Reader, end: number): VoteResponse {
  let phase: VotePhase | null = null
  let granted: boolean = false
  let leaderId: number | null = null
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        phase = enumLabel(votePhaseLabels, reader.int32(), 'VotePhase')
        break
      case 16:
        granted = reader.bool()
        break
      case 24:
        leaderId = reader.int32()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { phase, granted, leaderId }
}

export type BeginQuorumEpoch = Readonly<Record<string, never>>

export function encodeBeginQuorumEpoch(_message: BeginQuorumEpoch, writer: Writer): Writer {
  return writer
}

export function decodeBeginQuorumEpoch(reader: Reader, end: number): BeginQuorumEpoch {
  while (reader.pos < end) {
    reader.skipType(reader.uint32() & 7)
  }
  exactEnd(reader, end)
  return {}
}

export interface BeginQuorumEpochResponse {
  readonly leaderId: number | null
}

export function encodeBeginQuorumEpochResponse(message: BeginQuorumEpochResponse, writer: Writer): Writer {
  if (message.leaderId !== null) writer.uint32(8).int32(message.leaderId)
  return writer
}

export function decodeBeginQuorumEpochResponse(reader: Reader, end: number): BeginQuorumEpochResponse {
  let leaderId: number | null = null
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        leaderId = reader.int32()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { leaderId }
}

export interface EndQuorumEpoch {
  readonly preferredSuccessors: readonly number[]
}

export function encodeEndQuorumEpoch(message: EndQuorumEpoch, writer: Writer): Writer {
  if (message.preferredSuccessors.length > 0) {
    writer.uint32(10).fork()
    for (const element of message.preferredSuccessors) writer.int32(element)
    writer.ldelim()
  }
  return writer
}

export function decodeEndQuorumEpoch(reader: Reader, end: number): EndQuorumEpoch {
  const preferredSuccessors: number[] = []
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        roomFor(preferredSuccessors).push(reader.int32())
        break
      case 10: {
        const packedEnd = reader.uint32() + reader.pos
        while (reader.pos < packedEnd) roomFor(preferredSuccessors).push(reader.int32())
        break
      }
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { preferredSuccessors }
}

export interface FetchRequest {
  readonly sequence: number
  readonly fetchOffset: number
  readonly lastFetchedEpoch: number
  readonly bytesMax: number
  readonly highWatermark: number
}

export function encodeFetchRequest(message: FetchRequest, writer: Writer): Writer {
  if (message.sequence !== 0) writer.uint32(8).int64(message.sequence)
  if (message.fetchOffset !== 0) writer.uint32(16).int64(message.fetchOffset)
  if (message.lastFetchedEpoch !== 0) writer.uint32(24).int32(message.lastFetchedEpoch)
  if (message.bytesMax !== 0) writer.uint32(32).int64(message.bytesMax)
  if (message.highWatermark !== 0) writer.uint32(40).int64(message.highWatermark)
  return writer
}

export function decodeFetchRequest(reader: Reader, end: number): FetchRequest {
  let sequence: number = 0
  let fetchOffset: number = 0
  let lastFetchedEpoch: number = 0
  let bytesMax: number = 0
  let highWatermark: number = 0
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        sequence = safeInteger(reader.int64())
        break
      case 16:
        fetchOffset = safeInteger(reader.int64())
        break
      case 24:
        lastFetchedEpoch = reader.int32()
        break
      case 32:
        bytesMax = safeInteger(reader.int64())
        break
      case 40:
        highWatermark = safeInteger(reader.int64())
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { sequence, fetchOffset, lastFetchedEpoch, bytesMax, highWatermark }
}

export interface FetchResponse {
  readonly sequence: number
  readonly leaderId: number | null
  readonly highWatermark: number
  readonly result:
    | { readonly kind: 'entries'; readonly value: Entries }
    | { readonly kind: 'diverging'; readonly value: DivergingEpoch }
    | { readonly kind: 'snapshot'; readonly value: SnapshotId }
    | { readonly kind: 'error'; readonly value: QuorumError }
    | null
}

export function encodeFetchResponse(message: FetchResponse, writer: Writer): Writer {
  if (message.sequence !== 0) writer.uint32(8).int64(message.sequence)
  if (message.leaderId !== null) writer.uint32(16).int32(message.leaderId)
  if (message.highWatermark !== 0) writer.uint32(24).int64(message.highWatermark)
  switch (message.result?.kind) {
    case 'entries':
      encodeEntries(message.result.value, writer.uint32(34).fork()).ldelim()
      break
    case 'diverging':
      encodeDivergingEpoch(message.result.value, writer.uint32(42).fork()).ldelim()
      break
    case 'snapshot':
      encodeSnapshotId(message.result.value, writer.uint32(50).fork()).ldelim()
      break
    case 'error':
      writer.uint32(56).int32(quorumErrorNumbers[message.result.value])
      break
    case undefined:
  }
  return writer
}

export function decodeFetchResponse(reader: Reader, end: number): FetchResponse {
  let sequence: number = 0
  let leaderId: number | null = null
  let highWatermark: number = 0
  let result: FetchResponse['result'] = null
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        sequence = safeInteger(reader.int64())
        break
      case 16:
        leaderId = reader.int32()
        break
      case 24:
        highWatermark = safeInteger(reader.int64())
        break
      case 34:
        result = { kind: 'entries', value: decodeEntries(reader, reader.uint32() + reader.pos) }
        break
      case 42:
        result = { kind: 'diverging', value: decodeDivergingEpoch(reader, reader.uint32() + reader.pos) }
        break
      case 50:
        result = { kind: 'snapshot', value: decodeSnapshotId(reader, reader.uint32() + reader.pos) }
        break
      case 56:
        result = { kind: 'error', value: enumLabel(quorumErrorLabels, reader.int32(), 'QuorumError') }
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { sequence, leaderId, highWatermark, result }
}

export interface Entries {
  readonly entries: readonly Entry[]
}

export function encodeEntries(message: Entries, writer: Writer): Writer {
  for (const element of message.entries) encodeEntry(element, writer.uint32(10).fork()).ldelim()
  return writer
}

export function decodeEntries(reader: Reader, end: number): Entries {
  const entries: Entry[] = []
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 10:
        roomFor(entries).push(decodeEntry(reader, reader.uint32() + reader.pos))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { entries }
}

export interface Entry {
  readonly offset: number
  readonly epoch: number
  readonly kind: EntryKind | null
  readonly payload: Uint8Array
}

export function encodeEntry(message: Entry, writer: Writer): Writer {
  if (message.offset !== 0) writer.uint32(8).int64(message.offset)
  if (message.epoch !== 0) writer.uint32(16).int32(message.epoch)
  if (message.kind !== null) writer.uint32(24).int32(entryKindNumbers[message.kind])
  if (message.payload.length > 0) writer.uint32(34).bytes(message.payload)
  return writer
}

export function decodeEntry(reader: Reader, end: number): Entry {
  let offset: number = 0
  let epoch: number = 0
  let kind: EntryKind | null = null
  let payload: Uint8Array = NO_BYTES
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        offset = safeInteger(reader.int64())
        break
      case 16:
        epoch = reader.int32()
        break
      case 24:
        kind = enumLabel(entryKindLabels, reader.int32(), 'EntryKind')
        break
      case 34:
        payload = reader.bytes()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { offset, epoch, kind, payload }
}

export interface DivergingEpoch {
  readonly epoch: number
  readonly endOffset: number
}

export function encodeDivergingEpoch(message: DivergingEpoch, writer: Writer): Writer {
  if (message.epoch !== 0) writer.uint32(8).int32(message.epoch)
  if (message.endOffset !== 0) writer.uint32(16).int64(message.endOffset)
  return writer
}

export function decodeDivergingEpoch(reader: Reader, end: number): DivergingEpoch {
  let epoch: number = 0
  let endOffset: number = 0
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        epoch = reader.int32()
        break
      case 16:
        endOffset = safeInteger(reader.int64())
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { epoch, endOffset }
}

export interface SnapshotId {
  readonly offset: number
  readonly epoch: number
}

export function encodeSnapshotId(message: SnapshotId, writer: Writer): Writer {
  if (message.offset !== 0) writer.uint32(8).int64(message.offset)
  if (message.epoch !== 0) writer.uint32(16).int32(message.epoch)
  return writer
}

export function decodeSnapshotId(reader: Reader, end: number): SnapshotId {
  let offset: number = 0
  let epoch: number = 0
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        offset = safeInteger(reader.int64())
        break
      case 16:
        epoch = reader.int32()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { offset, epoch }
}

export interface FetchSnapshotRequest {
  readonly sequence: number
  readonly id: SnapshotId | null
  readonly position: number
  readonly bytesMax: number
}

export function encodeFetchSnapshotRequest(message: FetchSnapshotRequest, writer: Writer): Writer {
  if (message.sequence !== 0) writer.uint32(8).int64(message.sequence)
  if (message.id !== null) encodeSnapshotId(message.id, writer.uint32(18).fork()).ldelim()
  if (message.position !== 0) writer.uint32(24).int64(message.position)
  if (message.bytesMax !== 0) writer.uint32(32).int64(message.bytesMax)
  return writer
}

export function decodeFetchSnapshotRequest(reader: Reader, end: number): FetchSnapshotRequest {
  let sequence: number = 0
  let id: SnapshotId | null = null
  let position: number = 0
  let bytesMax: number = 0
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        sequence = safeInteger(reader.int64())
        break
      case 18:
        id = decodeSnapshotId(reader, reader.uint32() + reader.pos)
        break
      case 24:
        position = safeInteger(reader.int64())
        break
      case 32:
        bytesMax = safeInteger(reader.int64())
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { sequence, id, position, bytesMax }
}

export interface FetchSnapshotResponse {
  readonly sequence: number
  readonly leaderId: number | null
  readonly result:
    | { readonly kind: 'piece'; readonly value: SnapshotPiece }
    | { readonly kind: 'error'; readonly value: QuorumError }
    | null
}

export function encodeFetchSnapshotResponse(message: FetchSnapshotResponse, writer: Writer): Writer {
  if (message.sequence !== 0) writer.uint32(8).int64(message.sequence)
  if (message.leaderId !== null) writer.uint32(16).int32(message.leaderId)
  switch (message.result?.kind) {
    case 'piece':
      encodeSnapshotPiece(message.result.value, writer.uint32(26).fork()).ldelim()
      break
    case 'error':
      writer.uint32(32).int32(quorumErrorNumbers[message.result.value])
      break
    case undefined:
  }
  return writer
}

export function decodeFetchSnapshotResponse(reader: Reader, end: number): FetchSnapshotResponse {
  let sequence: number = 0
  let leaderId: number | null = null
  let result: FetchSnapshotResponse['result'] = null
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 8:
        sequence = safeInteger(reader.int64())
        break
      case 16:
        leaderId = reader.int32()
        break
      case 26:
        result = { kind: 'piece', value: decodeSnapshotPiece(reader, reader.uint32() + reader.pos) }
        break
      case 32:
        result = { kind: 'error', value: enumLabel(quorumErrorLabels, reader.int32(), 'QuorumError') }
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { sequence, leaderId, result }
}

export interface SnapshotPiece {
  readonly id: SnapshotId | null
  readonly position: number
  readonly bytes: Uint8Array
  readonly totalBytes: number
  readonly voters: Uint8Array
}

export function encodeSnapshotPiece(message: SnapshotPiece, writer: Writer): Writer {
  if (message.id !== null) encodeSnapshotId(message.id, writer.uint32(10).fork()).ldelim()
  if (message.position !== 0) writer.uint32(16).int64(message.position)
  if (message.bytes.length > 0) writer.uint32(26).bytes(message.bytes)
  if (message.totalBytes !== 0) writer.uint32(32).int64(message.totalBytes)
  if (message.voters.length > 0) writer.uint32(42).bytes(message.voters)
  return writer
}

export function decodeSnapshotPiece(reader: Reader, end: number): SnapshotPiece {
  let id: SnapshotId | null = null
  let position: number = 0
  let bytes: Uint8Array = NO_BYTES
  let totalBytes: number = 0
  let voters: Uint8Array = NO_BYTES
  while (reader.pos < end) {
    const tag = reader.uint32()
    switch (tag) {
      case 10:
        id = decodeSnapshotId(reader, reader.uint32() + reader.pos)
        break
      case 16:
        position = safeInteger(reader.int64())
        break
      case 26:
        bytes = reader.bytes()
        break
      case 32:
        totalBytes = safeInteger(reader.int64())
        break
      case 42:
        voters = reader.bytes()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  exactEnd(reader, end)
  return { id, position, bytes, totalBytes, voters }
}
