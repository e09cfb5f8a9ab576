import type { SegmentedStoreSpec } from '../../state/store-spec.ts'
import { defaultGraceOf, statedGraceOf } from './default-grace.ts'
import type { SessionWindows, TimeWindows } from '../../types/windows.ts'
import type { StoreSerdeOptions } from '../store-serdes.ts'

/** The callbacks return null for no value, never undefined. */
export interface WindowedAggregateOptions<Windows> extends StoreSerdeOptions {
  readonly windows: Windows
  readonly emit: 'update' | 'close'
  /** Default and minimum: the size or gap, plus the grace period. */
  readonly retention?: number | undefined
  readonly initializer: () => unknown
  readonly aggregator: (key: unknown, value: unknown, aggregate: unknown) => unknown
}

export function windowedStoreSpec(
  options: Pick<WindowedAggregateOptions<TimeWindows | SessionWindows>, 'store' | 'windows' | 'emit' | 'retention'>,
): SegmentedStoreSpec {
  const { windows } = options
  return {
    kind: windows.kind === 'time' ? 'window' : 'session',
    name: options.store,
    retentionMs: options.retention ?? (windows.kind === 'time' ? windows.size : windows.gap) + statedGraceOf(windows),
    extraRetentionMs: defaultGraceOf(windows),
    indexedByTime: options.emit === 'close',
  }
}
