/** Converts a `LinkChange` to the body of UpdateLink, and back. */
import { ZERO_UUID } from '@kavka/protocol'
import type {
  Encodable,
  LinkChoice,
  LinkStopReason,
  UpdateLinkRequest,
  UpdateLinkRequestLedgerEntry,
  UpdateLinkRequestLinkChange as ChangeMessage,
  UpdateLinkRequestTransition as TransitionMessage,
} from '@kavka/protocol'
import { entryIn, entryMessage } from '../link-ledger.ts'
import type { LedgerEntry } from '../link-ledger.ts'
import type { AccessRequest, LinkChange, PartitionUpdate } from './link-change.ts'
import type { LeaderTransition } from './partition-transitions.ts'

type Sender = Pick<UpdateLinkRequest, 'brokerId' | 'linkId' | 'term'>

export function updateLinkRequest(sender: Sender, change: LinkChange) {
  return { apiVersion: 1, body: { ...sender, change: changeMessage(change) } }
}

function changeMessage(change: LinkChange): Encodable<ChangeMessage> {
  switch (change.kind) {
    case 'barrier':
      return { barrier: true }
    case 'put':
      return { put: change.link }
    case 'term':
      return { term: { ...change, previous: change.previous?.value ?? null } }
    case 'entries':
      return { entries: { ...change, entries: change.entries.map(entryMessage) } }
    case 'access':
      return { access: { ...change, ...accessMessage(change.request), entries: change.entries.map(entryMessage) } }
    case 'topic': {
      const { topicId, foreignAcls: foreign } = change
      const configs = Object.entries(change.configs).map(([name, value]) => ({ name, value }))
      const foreignAcls = foreign === undefined ? null : { ...foreign, entries: foreign.entries.map(entryMessage) }
      return { topic: { ...change, topicId: topicId ?? ZERO_UUID, configs, foreignAcls } }
    }
    case 'discard':
      return { discard: change }
    case 'source-ids':
      return { sourceIds: change.topics }
    case 'reverse':
      return { reverse: change }
    case 'resolve':
      return { resolve: change }
    case 'release': {
      const topics = change.topicIds.map((id) => ({ topicId: id, partitionCount: change.partitionCounts?.[id] ?? -1 }))
      return { release: { ...change, topics } }
    }
    case 'differences':
      return { differences: change.partitions }
    case 'partitions':
      return { partitions: change.updates.map((one) => ({ ...one, transition: transitionMessage(one) })) }
    case 'users':
      return { users: change.users }
  }
}

/** Returns null for a change of a later release. */
export function changeIn({ change: message }: UpdateLinkRequest): LinkChange | null {
  const { put, term, entries, access, topic, discard, sourceIds, reverse, resolve, release } = message
  if (message.barrier) return { kind: 'barrier' }
  if (put) return { kind: 'put', link: put }
  if (term) return { ...term, kind: 'term', previous: term.previous && { kind: 'term', value: term.previous } }
  if (entries) return { ...entries, kind: 'entries', entries: entriesIn(entries.entries) }
  if (access) {
    const request = access.createAcls ?? access.deleteAcls ?? access.alterQuotas
    const { version, isRemoved } = access
    return request && { kind: 'access', version, isRemoved, request, entries: entriesIn(access.entries) }
  }
  if (topic) {
    const { topicId, configs, foreignAcls, ...fields } = topic
    return {
      ...fields,
      kind: 'topic',
      topicId: topicId === ZERO_UUID ? null : topicId,
      configs: Object.fromEntries(configs.map(({ name, value }) => [name, value])),
      ...(foreignAcls && { foreignAcls: { ...foreignAcls, entries: entriesIn(foreignAcls.entries) } }),
    }
  }
  if (discard) return { ...discard, kind: 'discard' }
  if (sourceIds) return { kind: 'source-ids', topics: sourceIds }
  if (reverse) return { ...reverse, kind: 'reverse' }
  if (resolve) return { ...resolve, kind: 'resolve', choice: resolve.choice as LinkChoice }
  if (release) {
    const { topics, state, endsLink, nowMs } = release
    const counted = topics.filter(({ partitionCount }) => partitionCount >= 0)
    return {
      kind: 'release',
      topicIds: topics.map(({ topicId }) => topicId),
      partitionCounts: Object.fromEntries(counted.map(({ topicId, partitionCount }) => [topicId, partitionCount])),
      state: state as 'promoted' | 'failed-over',
      endsLink,
      nowMs,
    }
  }
  if (message.differences) return { kind: 'differences', partitions: message.differences }
  if (message.users) return { kind: 'users', users: message.users }
  return message.partitions ? { kind: 'partitions', updates: message.partitions.flatMap(updateIn) } : null
}

function accessMessage(request: AccessRequest) {
  if ('creations' in request) return { createAcls: request }
  return 'filters' in request ? { deleteAcls: request } : { alterQuotas: request }
}

function entriesIn(messages: readonly UpdateLinkRequestLedgerEntry[]): LedgerEntry[] {
  return messages.flatMap((message) => entryIn(message) ?? [])
}

function transitionMessage({ transition }: PartitionUpdate): Encodable<TransitionMessage> {
  if (transition.kind === 'rewound') return { rewound: true }
  if (transition.kind === 'stop') return { stop: { ...transition.stop, offset: transition.stop.offset ?? -1 } }
  return { [transition.kind]: transition }
}

function updateIn(message: NonNullable<ChangeMessage['partitions']>[number]): PartitionUpdate[] {
  const transition = transitionIn(message.transition)
  return transition === null ? [] : [{ ...message, transition }]
}

function transitionIn(message: TransitionMessage): LeaderTransition | null {
  const { append, checkpoint, rewound, trim, restart, stop, cut } = message
  if (append) return { ...append, kind: 'append' }
  if (checkpoint) return { ...checkpoint, kind: 'checkpoint' }
  if (rewound) return { kind: 'rewound' }
  if (trim) return { ...trim, kind: 'trim' }
  if (restart) return { ...restart, kind: 'restart' }
  if (cut) return { ...cut, kind: 'cut' }
  if (!stop) return null
  const offset = stop.offset < 0 ? null : stop.offset
  return { kind: 'stop', stop: { ...stop, reason: stop.reason as LinkStopReason, offset } }
}
