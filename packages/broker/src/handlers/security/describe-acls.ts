/** DescribeAcls 1–3, served from this node's metadata. As in Kafka, an invalid filter closes the connection. */
import { describeAcls, isKnownFilter, noAuthorizer, storesAcls } from '@kavka/controller'
import { ApiKey, errorMessage } from '@kavka/protocol'
import type { DescribeAclsRequest, DescribeAclsResponse } from '@kavka/protocol'
import { CLUSTER } from '../../security/authorizer.ts'
import type { ApiHandler } from '../handler.ts'
import type { NodeServices } from '../services.ts'

export const describeAclsHandler: ApiHandler<DescribeAclsRequest, DescribeAclsResponse, NodeServices> = {
  apiKey: ApiKey.DescribeAcls,
  versions: [1, 3],
  access: {
    needs: () => [['Describe Cluster', CLUSTER]],
    refused: (errorCode) => ({ errorCode, errorMessage: errorMessage(errorCode) }),
  },
  handle(request, _, services) {
    if (!isKnownFilter(request)) return { kind: 'close', reason: 'invalid DescribeAcls filter' }
    if (!storesAcls(services.config)) {
      return { kind: 'response', body: { ...noAuthorizer, errorMessage: 'No Authorizer is configured on the broker' } }
    }
    return { kind: 'response', body: describeAcls(services.image(), request) }
  },
}
