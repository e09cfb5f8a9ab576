/** Makes a new or emptied bucket the bucket of the cluster. */
import { describeConfigs, nullIfFailed, throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { CHECK_BUCKET_LIMITS, chooseBucketBroker } from '../../admin/bucket-requests.ts'
import type { Change } from '../change.ts'

interface Adoption {
  readonly broker: number
  /** Null if it could not be read. */
  readonly bucket: string | null
}

export const adoptBucketChange: Change<{ readonly via?: number | undefined }, Adoption, { broker: number }, Adoption> =
  {
    async read(client, { via }, isShown) {
      const broker = await chooseBucketBroker(client, via)
      const resource = { type: ConfigResourceType.BROKER, name: String(broker) }
      const configs = isShown ? await describeConfigs(client, resource).catch(nullIfFailed) : null
      return { broker, bucket: configs?.find(({ name }) => name === 'kavka.bucket.url')?.value || null }
    },

    plan: (_input, { broker, bucket }) => ({
      summary: `Adopt the bucket of broker ${broker}`,
      targets: [],
      effects: [
        { kind: 'changes', text: `Marks ${bucket ?? 'its kavka.bucket.url'} as the bucket of this cluster.` },
        {
          kind: 'skips',
          text: 'Records and restore points that are only in the former bucket stay unreadable. If a share is not mounted, mount it instead.',
        },
      ],
      unknown: bucket === null ? [`The kavka.bucket.url of broker ${broker} is not set, or could not be read.`] : [],
      refusals: [],
      steps: { broker },
    }),

    async apply(client, { broker }) {
      const body = (version: number) => {
        if (version >= 1) return { adopt: true }
        throw new UnsupportedVersionError(`Broker ${broker} runs a version without bucket markers. Upgrade it first`)
      }
      const limits = { ...CHECK_BUCKET_LIMITS, errorOf: () => ErrorCode.NONE }
      const { errorCode, errorMessage, bucket } = await client.toBroker(broker, 'CheckBucket', body, limits)
      throwUnlessNone(errorCode, errorMessage)
      return { broker, bucket }
    },
  }
