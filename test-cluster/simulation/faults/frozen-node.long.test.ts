import { COST_MS_MAX, costMsOf } from './failover-scene.ts'
import type { Failure } from './failover-scene.ts'

const failures = (['freezes', 'has its port closed', 'loses its network'] as const).flatMap((fault): Failure[] => [
  ['the active controller', fault, 3, 'busy', 'new'],
  ['the active controller', fault, 4, 'idle', 'restarted'],
  ['a standby controller', fault, 3, 'busy', 'restarted'],
  ['the group coordinator', fault, 3, 'idle', 'restarted'],
  ['the transaction coordinator', fault, 3, 'busy', 'new'],
  ['a broker without the controller role', fault, 4, 'idle', 'new'],
])

test.each(failures)('writes resume within 5 s if %s %s (%d nodes, %s, %s)', async (...failure) => {
  expect(await costMsOf(...failure)).toBeLessThan(COST_MS_MAX)
})
