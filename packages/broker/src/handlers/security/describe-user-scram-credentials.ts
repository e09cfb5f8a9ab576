/** DescribeUserScramCredentials 0 (KIP-554), served from this node's metadata. */
import { describeScramCredentials } from '@kavka/controller'
import { ApiKey, errorMessage } from '@kavka/protocol'
import type { DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse } from '@kavka/protocol'
import { CLUSTER } from '../../security/authorizer.ts'
import type { ApiHandler } from '../handler.ts'
import type { NodeServices } from '../services.ts'

type Handler = ApiHandler<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse, NodeServices>

export const describeUserScramCredentialsHandler: Handler = {
  apiKey: ApiKey.DescribeUserScramCredentials,
  versions: [0, 0],
  access: {
    needs: () => [['Describe Cluster', CLUSTER]],
    refused: (errorCode) => ({ errorCode, errorMessage: errorMessage(errorCode) }),
  },
  handle(request, _, services) {
    const names = new Set(request.includeStaticCredentials ? request.users?.map(({ name }) => name) : [])
    const staticCredentials = [...names].flatMap((name) => services.staticCredentialsOf(name))
    return { kind: 'response', body: { ...describeScramCredentials(services.image(), request), staticCredentials } }
  },
}
