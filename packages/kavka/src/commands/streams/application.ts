/** A streams application, as its group coordinator describes it. */
import { BrokerError, describeStreamsGroup, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { asUsageError } from '../../session/failures.ts'
import { UsageError } from '../../usage-error.ts'

export interface StreamsApplication {
  readonly memberHosts: readonly string[]
  readonly inputTopics: readonly string[]
  readonly repartitionTopics: readonly string[]
  readonly changelogTopics: readonly string[]
}

const NO_STREAMS_GROUP: readonly number[] = [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION]

/** Returns null if the ID names no streams group. */
export async function findApplication(client: KafkaClient, id: string): Promise<StreamsApplication | null> {
  try {
    const { members, topology } = await describeStreamsGroup(client, id)
    const parts = topology?.subtopologies ?? []
    return {
      memberHosts: members.map(({ clientHost }) => clientHost.replace(/^\//, '')),
      inputTopics: parts.flatMap(({ sourceTopics }) => sourceTopics),
      repartitionTopics: parts.flatMap((part) => part.repartitionSourceTopics.map(({ name }) => name)),
      changelogTopics: parts.flatMap((part) => part.stateChangelogTopics.map(({ name }) => name)),
    }
  } catch (error) {
    if (error instanceof UnsupportedVersionError) return null
    if (error instanceof BrokerError && NO_STREAMS_GROUP.includes(error.code)) return null
    throw asUsageError(error, id)
  }
}

export async function stoppedApplication(client: KafkaClient, id: string): Promise<StreamsApplication> {
  const application = await findApplication(client, id)
  if (application === null) {
    throw new UsageError(
      `kavka: found no streams group ${id}; see kavka group list. After a reset, the group exists again when the ` +
        'application starts. If the group has expired, delete its internal topics with kavka topic delete',
    )
  }
  const { memberHosts, inputTopics } = application
  if (memberHosts.length > 0) {
    throw new UsageError(
      `kavka: application ${id} is running on ${[...new Set(memberHosts)].join(', ')}; stop all instances first. ` +
        'A crashed instance stays in the group until its session expires',
    )
  }
  if (inputTopics.length > 0) return application
  throw new UsageError(`kavka: the coordinator did not describe the topics of ${id}; check that its input topics exist`)
}
