import type { LinkSummary } from '../../api/contracts.ts'
import type { Column } from '../../components/table/columns.ts'
import { numberColumn } from '../../components/table/number-column.ts'
import { formatDuration } from '../../format/quantities.ts'

/** For a link or one of its topics. */
export const PROGRESS_COLUMNS: Column<Pick<LinkSummary, 'partitions' | 'lagRecords' | 'lagMs'>>[] = [
  numberColumn('Partitions', (row) => row.partitions, { priority: 2 }),
  numberColumn('Lag', (row) => row.lagRecords),
  numberColumn('Time lag', (row) => row.lagMs, { format: formatDuration, priority: 2 }),
]
