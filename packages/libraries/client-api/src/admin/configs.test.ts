import { allVersions, metadataOf, MockBroker } from '@kavka/client/testing'
import { ApiKey } from '@kavka/protocol'
import { Kafka } from '../kafka.ts'
import { ConfigOperationTypes, ConfigResourceTypes, ConfigSource } from '../types/admin-enums.ts'
import type { Admin } from '../types/admin.ts'

const { SET, DELETE, APPEND } = ConfigOperationTypes
const topic = { type: ConfigResourceTypes.TOPIC, name: 't' }
const configEntries = [{ name: 'segment.ms', value: '5' }]

let mock: MockBroker
let admin: Admin
let sent: unknown[]

beforeEach(async () => {
  sent = []
  const note = ({ resources }: { readonly resources: readonly object[] }, { name }: { readonly name: string }) => {
    sent.push(name, ...resources)
    return {}
  }
  mock = await MockBroker.start({
    Metadata: () => metadataOf([{ nodeId: 1, port: mock.port }]),
    AlterConfigs: note,
    IncrementalAlterConfigs: note,
  })
  admin = new Kafka({ brokers: [mock.address] }).admin()
})
afterEach(async () => {
  await admin.disconnect()
  await mock.stop()
})

function actAsOldBroker(overrides: Record<string, string | null>): void {
  const configs = [
    ...Object.entries(overrides).map(([name, value]) => ({ name, value, configSource: ConfigSource.TOPIC_CONFIG })),
    { name: 'cleanup.policy', value: 'delete', configSource: ConfigSource.DEFAULT_CONFIG },
  ]
  const apiKeys = allVersions().apiKeys!.filter(({ apiKey }) => apiKey !== ApiKey.IncrementalAlterConfigs)
  const DescribeConfigs = (): object => ({ results: [{ configs }] })
  mock.handlers = { ...mock.handlers, ApiVersions: () => ({ apiKeys }), DescribeConfigs }
}

test('alterConfigs changes only the named settings, unless it is asked to replace them all', async () => {
  await admin.alterConfigs({ resources: [{ type: ConfigResourceTypes.GROUP, name: 'g', configEntries }] })
  await admin.alterConfigs({ resources: [{ ...topic, configEntries }], replace: true })
  expect(sent).toMatchObject([
    'IncrementalAlterConfigs',
    { resourceType: 32, configs: [{ name: 'segment.ms', value: '5', configOperation: SET }] },
    'AlterConfigs',
    { configs: configEntries },
  ])
})

test('a broker without IncrementalAlterConfigs receives the other overrides too', async () => {
  actAsOldBroker({ 'retention.ms': '-1', 'flush.ms': '1' })
  const changes = [
    ...configEntries,
    { name: 'flush.ms', operation: DELETE },
    { name: 'cleanup.policy', operation: APPEND, value: 'compact' },
  ]
  await admin.incrementalAlterConfigs({ resources: [{ ...topic, configEntries: changes }] })
  const configs = [{ name: 'retention.ms', value: '-1' }, ...configEntries, { value: 'delete,compact' }]
  expect(sent).toMatchObject(['AlterConfigs', { configs }])
})

test('nothing changes if such a broker hides a value that would be reset', async () => {
  actAsOldBroker({ secret: null })
  await expect(admin.alterConfigs({ resources: [{ ...topic, configEntries }] })).rejects.toThrow('value of secret')
  expect(sent).toEqual([])
})
