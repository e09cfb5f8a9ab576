/** DescribeUserScramCredentials (50). Returns each user's mechanisms and iteration counts, but never salts or keys. */
import { ErrorCode } from '@kavka/protocol'
import type {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
  Encodable,
} from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import { apiError, distinct, repeatedAmong } from '../decision.ts'

type Result = Encodable<DescribeUserScramCredentialsResponse['results'][number]>

/** An empty user list describes all users. */
export function describeScramCredentials(
  { scram }: MetadataImage,
  { users }: Pick<DescribeUserScramCredentialsRequest, 'users'>,
): Encodable<DescribeUserScramCredentialsResponse> {
  const named = (users ?? []).map(({ name }) => name)
  const repeated = repeatedAmong(named)
  const names = named.length === 0 ? [...scram.keys()] : distinct(named, (name) => name)
  return { errorCode: ErrorCode.NONE, errorMessage: null, results: names.map(describe) }

  function describe(user: string): Result {
    if (repeated.has(user)) {
      return {
        user,
        ...apiError(
          ErrorCode.DUPLICATE_RESOURCE,
          `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`,
        ),
      }
    }
    const credentials = scram.get(user)
    if (credentials === undefined) {
      return {
        user,
        ...apiError(ErrorCode.RESOURCE_NOT_FOUND, `Attempt to describe a user credential that does not exist: ${user}`),
      }
    }
    return {
      user,
      credentialInfos: [...credentials]
        .toSorted(([a], [b]) => a - b)
        .map(([mechanism, { iterations }]) => ({ mechanism, iterations })),
    }
  }
}
