import { emptyImage } from '@kavka/controller'
import { loadBrokerConfig } from '@kavka/kernel'
import { ErrorCode, nodeId } from '@kavka/protocol'
import { ConfigOperation, validateBrokerChanges } from './alter-validation.ts'
import { describeBrokerConfig, isListed } from './describe-config-resources.ts'
import type { ConfigView } from './describe-config-resources.ts'

const MINIMAL = { 'process.roles': 'broker,controller', 'node.id': '1' }

function viewOf(properties: Readonly<Record<string, string>> = {}): ConfigView {
  const explicitConfig = new Map(Object.entries({ ...MINIMAL, ...properties }))
  const loaded = loadBrokerConfig(explicitConfig)
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  return { nodeId: nodeId(1), config: loaded.value.config, explicitConfig, image: () => emptyImage }
}

test.each([
  'leader.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
  'unclean.leader.election.interval.ms',
])('%s is listed only when it is set', (key) => {
  const listed = (view: ConfigView): string[] =>
    describeBrokerConfig('1', view)
      .filter((entry) => isListed(entry, emptyImage))
      .map(({ name }) => name)
  expect(listed(viewOf())).not.toContain(key)
  expect(listed(viewOf({ [key]: '1000' }))).toContain(key)
})

test('a key store can be changed at run time only with a listener prefix', () => {
  const set = (name: string) =>
    validateBrokerChanges('1', [{ name, operation: ConfigOperation.SET, value: '/new.p12' }], viewOf())
  expect(set('ssl.keystore.location')).toEqual({
    errorCode: ErrorCode.INVALID_REQUEST,
    errorMessage: expect.stringContaining('listener prefix'),
  })
  expect(set('listener.name.client.ssl.keystore.location')).toBeNull()
})

test.each(['consumer', 'share', 'streams'])(
  'a node does not start when the %s heartbeat interval reaches the session timeout',
  (kind) => {
    expect(() => viewOf({ [`group.${kind}.session.timeout.ms`]: '5000' })).toThrow(
      `group.${kind}.heartbeat.interval.ms`,
    )
  },
)
