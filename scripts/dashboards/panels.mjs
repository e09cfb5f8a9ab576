// Minimal Grafana panel definitions.
const source = { type: 'prometheus', uid: '${datasource}' }

/** A single value. It is red at or above `badFrom`, or green only at `goodIs`. */
export function stat(title, expression, { badFrom, goodIs } = {}) {
  const steps = [
    {
      color: badFrom === undefined && goodIs === undefined ? 'blue' : goodIs === undefined ? 'green' : 'red',
      value: null,
    },
  ]
  if (badFrom !== undefined) steps.push({ color: 'red', value: badFrom })
  if (goodIs !== undefined) steps.push({ color: 'green', value: goodIs }, { color: 'red', value: goodIs + 1 })
  return {
    type: 'stat',
    title,
    width: 4,
    height: 4,
    datasource: source,
    targets: [{ refId: 'A', expr: expression, instant: true }],
    fieldConfig: { defaults: { unit: 'short', decimals: 0, thresholds: { mode: 'absolute', steps } }, overrides: [] },
    options: { colorMode: 'value', graphMode: 'none', reduceOptions: { calcs: ['lastNotNull'] } },
  }
}

/** A time series panel. Each query is `[expression, legend]`. The default legend is the instance and its process. */
export function series(title, unit, queries) {
  return {
    type: 'timeseries',
    title,
    width: 8,
    height: 7,
    datasource: source,
    targets: queries.map(([expr, legendFormat = '{{instance}} {{process}}'], index) => ({
      refId: String.fromCharCode(65 + index),
      expr,
      legendFormat,
    })),
    fieldConfig: { defaults: { unit, min: 0, custom: { fillOpacity: 8, showPoints: 'never' } }, overrides: [] },
    options: { legend: { displayMode: 'list', placement: 'bottom' }, tooltip: { mode: 'multi', sort: 'desc' } },
  }
}
