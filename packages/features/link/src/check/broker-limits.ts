/** Finds the broker settings with which this cluster would treat the source's clients worse. */
import { describeConfigs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ConfigResourceType, linkFinding } from '@kavka/protocol'
import type { LinkFinding } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'

type IsWorse = (ours: string, theirs: string) => boolean

const isLower: IsWorse = (ours, theirs) => Number(ours) < Number(theirs)
const isHigher: IsWorse = (ours, theirs) => Number(ours) > Number(theirs)
const differs: IsWorse = (ours, theirs) => ours.toLowerCase() !== theirs.toLowerCase()

const LIMITS: readonly (readonly [key: string, isWorse: IsWorse, effect: string])[] = [
  ['transaction.max.timeout.ms', isLower, 'Producers with a longer transaction.timeout.ms fail to start'],
  ['transactional.id.expiration.ms', isLower, 'Idle transactional producers expire sooner'],
  ['message.max.bytes', isLower, 'New topics reject larger batches'],
  ['socket.request.max.bytes', isLower, 'The brokers reject larger requests'],
  ['offsets.retention.minutes', isLower, 'Idle groups lose their committed offsets sooner'],
  ['offset.metadata.max.bytes', isLower, 'Commits with longer metadata fail'],
  ['group.max.session.timeout.ms', isLower, 'Consumers with a longer session.timeout.ms fail to join'],
  ['group.min.session.timeout.ms', isHigher, 'Consumers with a shorter session.timeout.ms fail to join'],
  ['group.max.size', isLower, 'Larger groups reject members'],
  ['num.partitions', isLower, 'New topics get fewer partitions by default'],
  ['auto.create.topics.enable', differs, 'Clients that use an unknown topic get another result'],
]

export async function brokerLimitFindings({ local, nodeId }: LinkPorts, source: KafkaClient): Promise<LinkFinding[]> {
  const sourceId = Math.min(...source.cluster.brokers.map((broker) => broker.nodeId))
  const read = await attempt(() => Promise.all([settingsOf(local, nodeId), settingsOf(source, sourceId)]))
  if (!read.ok) {
    const message = `Failed to compare the broker settings, which needs DescribeConfigs on the source cluster: ${read.error.message}`
    return [linkFinding('not-checked', 'settings', message)]
  }
  return LIMITS.flatMap(([key, isWorse, effect]) => {
    const [ours, theirs] = read.value.map((settings) => settings.get(key))
    if (ours == null || theirs == null || !isWorse(ours, theirs)) return []
    const message = `${key} is ${ours} here, but ${theirs} in the source. ${effect}. Set it on the brokers of this cluster`
    return linkFinding('broker-limits', 'settings', message)
  })
}

async function settingsOf(client: KafkaClient, brokerId: number): Promise<Map<string, string | null>> {
  const entries = await describeConfigs(client, { type: ConfigResourceType.BROKER, name: String(brokerId) })
  return new Map(entries.map(({ name, value }) => [name, value]))
}
