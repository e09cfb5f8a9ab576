/** Finds the topics in which the link lacks a permission. */
import { leaderSource, throwUnlessNone } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { settingOn } from './broker-setting.ts'
import { isTopicDenial } from './permissions.ts'
import type { Source } from './source.ts'

const PROBE = { isolation: 'read_uncommitted', bytesMax: 1 } as const
/** A fetch that is out of range needs the same permission, but neither waits for records nor reads tiered storage. */
const PROBE_OFFSET = Number.MAX_SAFE_INTEGER

/** A list of all topics omits these, as if the source had deleted them. */
export async function hiddenAmong(source: Source, names: readonly string[]): Promise<string[]> {
  if (names.length === 0) return []
  const topics = await source.topics(names)
  return names.filter((name) => topics.get(name)?.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
}

/** The topics whose records or settings the link may not read. Other errors do not count, because they can pass. */
export async function uncopyableAmong(source: Source, names: readonly string[]): Promise<string[]> {
  const { client } = source
  const topics = await source.topics(names)
  const probes = await attemptEach(names, async (topic) => {
    const { errorCode = ErrorCode.NONE, partitions = [] } = topics.get(topic) ?? {}
    throwUnlessNone(errorCode)
    const online = partitions.find(({ leaderId }) => leaderId >= 0)
    if (online === undefined) return
    await settingOn(client, online.leaderId, topic, 'cleanup.policy')
    await leaderSource(client, { topic, partition: online.partitionIndex }).fetch(PROBE_OFFSET, PROBE)
  })
  return probes.flatMap(([topic, probe]) => (!probe.ok && isTopicDenial(probe.error) ? topic : []))
}
