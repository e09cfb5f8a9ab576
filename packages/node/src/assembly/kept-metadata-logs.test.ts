import { silentLogger } from '@kavka/kernel'
import { LogFixture } from '@kavka/storage/testing'
import { expireKeptLogs, keptLogsIn } from './kept-metadata-logs.ts'

const HOUR_MS = 3_600_000

test.each([
  [2.5 * HOUR_MS, true, 0],
  [2.5 * HOUR_MS, false, 1],
  [-1, true, 1],
])(
  'with a retention of %i ms and an active controller (%s), %i kept logs remain',
  async (retentionMs, isActive, left) => {
    const { fs, scheduler } = new LogFixture()
    fs.makeDirectory(`/metadata/__cluster_metadata-0.${Math.floor(scheduler.wallMs())}.corrupt`)
    const policy = { retentionMs: () => retentionMs, hasActiveController: () => isActive }
    expireKeptLogs('/metadata', { fs, scheduler, logger: silentLogger, ...policy })
    await scheduler.advance(2 * HOUR_MS)
    expect(keptLogsIn('/metadata', fs)).toHaveLength(1)
    await scheduler.advance(HOUR_MS)
    expect(keptLogsIn('/metadata', fs)).toHaveLength(left)
  },
)
