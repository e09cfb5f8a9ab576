/** Mutants of the metadata quorum and the controller. */
import type { Mutant } from './mutant.ts'

const raft = 'packages/controller/src/raft'
const quorum = 'packages/controller/src/quorum'
const metadata = 'packages/controller/src/metadata'
const controller = 'packages/controller/src/quorum-controller'

export const quorumMutants: readonly Mutant[] = [
  {
    name: 'vote before sync',
    seed: 1,
    file: `${raft}/outbox.ts`,
    find: 'if (isPromise(message) || !this.hardStateIsDurable)',
    replace: "if (isPromise(message) && !message.kind.startsWith('vote'))",
  },
  {
    name: 'fetch acknowledges before sync',
    seed: 1,
    file: `${raft}/outbox.ts`,
    find: "    case 'fetch-request':\n    case 'fetch-snapshot-request':\n      return true",
    replace: "    case 'fetch-request':\n    case 'fetch-snapshot-request':\n      return false",
  },
  {
    name: 'vote twice in an epoch',
    file: `${raft}/election.ts`,
    find: 'if (votedFor !== null) return votedFor === request.from',
    replace: 'if (votedFor !== null) return true',
  },
  {
    name: 'vote for a shorter log',
    seed: 21,
    file: `${raft}/election.ts`,
    find: 'return request.logEndOffset >= log.endOffset',
    replace: 'return true',
  },
  {
    name: 'vote for an older epoch at the end of the log',
    file: `${raft}/election.ts`,
    find: 'return request.lastEpoch > log.lastEpoch',
    replace: 'return true',
  },
  {
    name: 'commit entries of older epochs by counting',
    seed: 1,
    file: `${raft}/leadership.ts`,
    find: 'if (reached <= context.highWatermark || reached <= role.epochStartOffset) return',
    replace: 'if (reached <= context.highWatermark) return',
  },
  {
    name: 'the Raft leader counts unsynced entries',
    seed: 3,
    file: `${raft}/leadership.ts`,
    find: 'id === options.nodeId ? log.syncedEnd',
    replace: 'id === options.nodeId ? log.endOffset',
  },
  {
    name: 'one less than a majority commits',
    seed: 1,
    file: `${raft}/quorum.ts`,
    find: 'return count >= this.majority',
    replace: 'return count >= Math.max(1, this.majority - 1)',
  },
  {
    name: 'one less than a majority elects',
    seed: 9,
    file: `${raft}/quorum.ts`,
    find: 'return this.#count(nodes) >= this.majority',
    replace: 'return this.#count(nodes) >= this.majority - 1',
  },
  {
    name: 'a log prefix is matched by length alone',
    file: `${raft}/raft-log.ts`,
    find: 'return this.epochAt(offsetAfter(endOffset, -1)) === lastEpoch',
    replace: 'return lastEpoch >= 0',
  },
  { name: 'diverging entries are kept', file: `${raft}/pulling.ts`, find: '  log.truncateTo(offset)\n}', replace: '}' },
  {
    name: 'a follower commits beyond the high watermark of the leader',
    file: `${raft}/pulling.ts`,
    find: 'Math.min(leaderHighWatermark, log.endOffset)',
    replace: 'log.endOffset',
  },
  {
    name: 'an entry is applied twice after a snapshot',
    file: `${raft}/raft-core.ts`,
    find: 'if (snapshotToInstall !== null) this.#applied = snapshotToInstall.offset',
    replace: 'if (snapshotToInstall !== null) this.#applied = offsetAfter(snapshotToInstall.offset, -1)',
  },
  {
    name: 'entries count as synced when the write begins',
    file: `${quorum}/quorum-driver.ts`,
    find: '      await this.#storage.write(write, this.#dependencies.scheduler)\n',
    replace: '      void this.#storage.write(write)\n      await Promise.resolve()\n',
  },
  {
    name: 'stored vote is lost',
    file: `${quorum}/raft-storage.ts`,
    find: 'if (write.hardState !== null) writes.push(sealed(keys.hardState, encodeObject(write.hardState)))',
    replace:
      'if (write.hardState !== null) writes.push(sealed(keys.hardState, encodeObject({ ...write.hardState, votedFor: null })))',
  },
  {
    name: 'a truncation is not stored',
    file: `${quorum}/raft-storage.ts`,
    find: "writes.push({ kind: 'delete-range', from: keys.entry(write.truncateTo), to: keys.entriesEnd })",
    replace: 'writes.push()',
  },
  {
    name: 'the leader serves from any offset that it has',
    seed: 21,
    proves: 'R4 LogMatching',
    file: `${raft}/fetch-serving.ts`,
    find: '  if (log.hasPrefix(request.fetchOffset, request.lastFetchedEpoch)) return null\n',
    replace: '  if (request.fetchOffset <= log.endOffset) return null\n',
  },
  {
    name: 'a voter that never fetched counts as caught up',
    proves: 'R8 MajorityReachedHW',
    file: `${raft}/leadership.ts`,
    find: '(role.voters.get(id)?.endOffset ?? (0 as Offset))',
    replace: '(role.voters.get(id)?.endOffset ?? log.syncedEnd)',
  },
  {
    name: 'votes and acknowledgments are sent before they are durable',
    proves: 'R9 QuorumLog',
    file: `${quorum}/quorum-driver.ts`,
    find: '    this.#send(ready.messages)\n',
    replace: '    this.#send([...ready.messages, ...ready.messagesAfterSync])\n',
  },
  {
    name: 'a vote is granted without comparing logs',
    seed: 38,
    proves: 'R10 MonotonicHW',
    file: `${raft}/election.ts`,
    find: '    eligible && upToDate && (',
    replace: '    eligible && (',
  },
  {
    name: 'the controller responds before the commit',
    proves: 'R17 LinearizableMetadata',
    file: `${controller}/operation-queue.ts`,
    find: '      this.#answerUpTo(this.#committed.offset)\n',
    replace: '      this.#answerUpTo(this.#speculative.offset)\n',
  },
  {
    name: 'a recreated topic keeps the old configs',
    proves: 'R17 LinearizableMetadata',
    file: `${metadata}/delta.ts`,
    find: 'return this.#configs.removeResource(ConfigResourceType.TOPIC, this.#topics.replayRemove(record))',
    replace: 'return void this.#topics.replayRemove(record)',
  },
  {
    // It is harmless if a replaced leader merely resigns late, because that leader commits nothing and sends no
    // results.
    name: 'a replaced controller serves stale state',
    seed: 6,
    proves: 'R17 LinearizableMetadata',
    takes: 'replaced-in-silence',
    file: `${controller}/operation-queue.ts`,
    find: '    if (!answers.some(wantsCommit)) return [...answers]\n',
    replace: '    if (answers.length >= 0) return [...answers]\n',
  },
  {
    name: 'a broker with stale metadata deletes a topic by name',
    seed: 793_118_226,
    proves: 'R17 LinearizableMetadata',
    file: 'packages/broker/src/controller-gateway/forwarding-gateway.ts',
    find: 'await this.#until(deadlineMs, request.lookUpTopicIds)\n      if (topicIds === null) return TIMED_OUT\n      asked = { ...asked, topicIds }\n    }\n    const answer = await this.#until(deadlineMs,',
    replace:
      'await request.lookUpTopicIds()\n      if (topicIds !== null) asked = { ...asked, topicIds }\n    }\n    const answer = await this.#until(this.#deps.scheduler.monotonicMs() + timeoutMs,',
  },
]
