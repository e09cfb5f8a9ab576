import type { Timeline } from '../../api/contracts.ts'
import { Card } from '../../components/card.tsx'
import { COLORS } from '../../components/charts/chart-options.ts'
import { TimeChart } from '../../components/charts/time-chart.tsx'
import { formatByteRate, formatRate } from '../../format/quantities.ts'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { NodeLanes } from './node-lanes.tsx'

export function TimelineCard({ timeline }: { timeline: Timeline }) {
  const [{ minutes = '5', unit = 'bytes' }, setUrl] = useUrlState()
  const samples = timeline.samples.filter(({ timeMs }) => timeMs >= timeline.nowMs - Number(minutes) * 60_000)
  const bytes = [
    { label: 'In', color: COLORS.blue, values: samples.map((sample) => sample.bytesInPerSec) },
    { label: 'Out', color: COLORS.teal, values: samples.map((sample) => sample.bytesOutPerSec) },
  ]
  const records = [{ label: 'Records in', color: COLORS.blue, values: samples.map((sample) => sample.recordsInPerSec) }]
  const controls = (
    <>
      <select aria-label="Unit" value={unit} onChange={({ target }) => setUrl({ unit: target.value })}>
        <option value="bytes">Bytes</option>
        <option value="records">Records</option>
      </select>
      <select aria-label="Period" value={minutes} onChange={({ target }) => setUrl({ minutes: target.value })}>
        {[1, 5, 15].map((one) => (
          <option key={one} value={one}>
            Last {one} min
          </option>
        ))}
      </select>
    </>
  )
  return (
    <Card title="Timeline" actions={controls}>
      {samples.length < 2 ? (
        <p className="empty">Collecting the first samples…</p>
      ) : (
        <div className="card-body">
          <TimeChart
            key={unit}
            label="Throughput"
            timesMs={samples.map((sample) => sample.timeMs)}
            series={unit === 'records' ? records : bytes}
            format={unit === 'records' ? formatRate : formatByteRate}
            isBytes={unit !== 'records'}
          />
          <NodeLanes samples={samples} outages={timeline.outages} />
        </div>
      )}
    </Card>
  )
}
