import { ClientError, describeConfigs } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { brokerConfigKeys } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import { errorMessageOf } from '../session/failures.ts'
import { clientOf } from '../session/session.ts'

/** The ID in the marker that the cluster's bucket must have, or the reason why it is not known. */
export type ExpectedMarker = { readonly bucketId: string } | { readonly bucketId: null; readonly reason: string }

/** Fails fast, because the bucket is often tested before any node runs. */
const LIMITS = { timeoutMs: 5_000, shouldGiveUp: () => true }

export async function expectedMarker(properties: ClientProperties): Promise<ExpectedMarker> {
  const client = clientOf(properties, { warn: () => {} })
  try {
    await client.refresh([], LIMITS)
    const configs = await describeConfigs(client, { type: ConfigResourceType.BROKER, name: '' }, LIMITS)
    const bucketId = configs.find(({ name }) => name === brokerConfigKeys.kavkaBucketId.name)?.value
    return bucketId ? { bucketId } : { bucketId: null, reason: 'the cluster has not marked a bucket yet' }
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    const reason = `the cluster did not name it (${errorMessageOf(error)}). If the cluster runs, pass --brokers or --command-config`
    return { bucketId: null, reason }
  } finally {
    client.close()
  }
}
