import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { withLegacyForms } from './extension-requests.ts'
import { EXTENSION_APIS_FEATURE } from './metadata/features/readable-parts.ts'
import type { ControllerRegistration } from './metadata/image.ts'
import { nodeRequest } from './node-request.ts'
import type { ControllerChannel } from './ports.ts'

const OLD = { id: 1, features: new Map() } as unknown as ControllerRegistration
const NEW = { ...OLD, features: new Map([[EXTENSION_APIS_FEATURE.name, EXTENSION_APIS_FEATURE]]) }

test.each([
  ['is current', NEW, ApiKey.AlterPlacement, [ApiKey.AlterPlacement]],
  ['runs 0.3.0', OLD, ApiKey.AlterPlacement, [ApiKey.AlterPartitionReassignments]],
  ['has not registered', undefined, ApiKey.AlterPlacement, [ApiKey.AlterPartitionReassignments]],
  ['runs 0.3.0, which has no such call', OLD, ApiKey.ReadReplicaBatches, []],
])('chooses the form of an extension request for a controller that %s', async (_, leader, apiKey, expected) => {
  const sent: number[] = []
  const channel: Pick<ControllerChannel, 'request'> = {
    request: async (request) => {
      sent.push(request.apiKey)
      return { kind: 'answered', body: { errorCode: ErrorCode.POLICY_VIOLATION } }
    },
  }
  const request = nodeRequest(2 as NodeId, { apiKey, apiVersion: 0, body: {} })
  const reply = await withLegacyForms(
    channel as ControllerChannel,
    () => leader,
    () => 4,
  ).request(request, 1_000)
  const errorCode = expected.length === 0 ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.POLICY_VIOLATION
  expect([sent, reply]).toMatchObject([expected, { body: { errorCode } }])
})

test.each([
  [4, ApiKey.ReportReplicaLogs, ApiKey.AssignReplicasToDirs],
  [5, ApiKey.ReportReplicaLogs, ApiKey.ReportReplicaLogs],
  [4, ApiKey.ReserveSchemaIds, ApiKey.IncrementalAlterConfigs],
  [5, ApiKey.ReserveSchemaIds, ApiKey.ReserveSchemaIds],
])('at format level %d, API %d is sent as API %d', async (level, apiKey, expected) => {
  const request = jest.fn().mockResolvedValue({ kind: 'unreachable' })
  const channel = withLegacyForms(
    { request, openSession: jest.fn() },
    () => NEW,
    () => level,
  )
  await channel.request(nodeRequest(2 as NodeId, { apiKey, apiVersion: 0, body: {} }), 1_000)
  expect(request.mock.calls).toMatchObject([[{ apiKey: expected }, 1_000]])
})
