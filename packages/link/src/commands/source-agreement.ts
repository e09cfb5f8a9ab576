/** A broker's metadata can be stale before it is fenced, and no later round corrects what a promotion has missed. */
import type { BrokerView } from '@kavka/client'
import type { LinkRecord } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { topicsOf } from '../link-metadata.ts'
import { aclsOf, quotasOf } from '../source/access-entries.ts'
import { digestOf, disagreementText } from '../source/broker-agreement.ts'
import { scopeOf } from '../source/link-scope.ts'
import type { Source } from '../source/source.ts'
import type { Command } from './command.ts'

const RETRY_MS = 500
const SUBJECTS = ['topics or leaders', 'ACLs', 'quotas']

/** Waits until the source's brokers agree on the metadata that the link copies. Returns the obstacles. */
export async function awaitAgreement(command: Command, link: LinkRecord, source: Source): Promise<string[]> {
  const { scheduler } = command.ports
  for (const untilMs = scheduler.monotonicMs() + command.request.timeoutMs; ; await source.client.pause(RETRY_MS)) {
    const brokers = await attempt(() => source.reachFresh())
    if (!brokers.ok) return [brokers.error.message]
    const obstacles = brokers.value.length === 1 ? [] : await differences(command, link, source, brokers.value)
    if (obstacles.length === 0 || scheduler.monotonicMs() >= untilMs) return obstacles
  }
}

async function differences(
  command: Command,
  link: LinkRecord,
  source: Source,
  brokers: readonly BrokerView[],
): Promise<string[]> {
  const results = await attemptEach(brokers, (broker) =>
    source.withBroker(broker, (one) => digestsOf(command, link, one)),
  )
  // The rounds that copy these subjects report a missing permission or a failed broker.
  const read = results.flatMap(([{ nodeId }, result]) => (result.ok ? [{ nodeId, digests: result.value }] : []))
  return SUBJECTS.flatMap((subject, index) => {
    const other = read.find(({ digests }) => digests[index] !== read[0]!.digests[index])
    return other === undefined ? [] : disagreementText(read[0]!, other, subject)
  })
}

/** In the order of `SUBJECTS`. Topic settings are not compared, because each broker has its own defaults. */
async function digestsOf({ ports, request }: Command, link: LinkRecord, source: Source): Promise<string[]> {
  const scope = scopeOf(link)
  const own = new Set(topicsOf(ports.image(), link).map(({ name }) => name))
  const [topics, acls, quotas] = await Promise.all([
    source.topics(request.topics.length === 0 ? 'all' : request.topics),
    link.copiesAcls ? aclsOf(source.client) : null,
    link.copiesQuotas ? quotasOf(source.client) : null,
  ])
  const leaders = [...topics.values()]
    .filter(({ name }) => own.has(name) || scope.topic(name))
    .map(({ name, topicId, partitions }) => [name, topicId, partitions.map(({ leaderId }) => leaderId)])
  return [leaders, acls ?? [], quotas ?? []].map(digestOf)
}
