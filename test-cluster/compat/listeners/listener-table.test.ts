import { layoutOf, loadBrokerConfig } from '@kavka/kernel'
import { CANONICAL_NAME, LISTENER_TABLE, propertiesOf } from './listener-table.ts'

test.each(LISTENER_TABLE)('listeners $listeners, advertised $advertised, voters $voters', (row) => {
  const loaded = loadBrokerConfig(propertiesOf(row))
  const layout = loaded.ok ? layoutOf(loaded.value.config, 'broker1', CANONICAL_NAME) : loaded
  const outcome = layout.ok
    ? layout.value.listeners
        .filter(({ role }) => role === 'broker')
        .map(({ name, advertisedHost, advertisedPort }) => `${name} ${advertisedHost} ${advertisedPort}`)
        .join(', ')
    : 'rejected'
  expect(outcome).toBe(row.kavka ?? row.kafka)
})
