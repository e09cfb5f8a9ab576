// Minimal Grafana panel definitions.
const source = { type: 'prometheus', uid: '${datasource}' }

/** A single value. It is red at or above `badFrom`, or green only at `goodIs`. */
export function stat(title, expression, { badFrom, goodIs } = {}) {
  const steps =
    goodIs !== undefined
      ? [
          [0, 'red'],
          [goodIs, 'green'],
          [goodIs + 1, 'red'],
        ]
      : badFrom !== undefined
        ? [
            [0, 'green'],
            [badFrom, 'red'],
          ]
        : [[0, 'blue']]
  return statPanel(title, { expr: expression }, steps)
}

/** A value from 0 on, which selects one of `states`. Each state is `[text, color]`. */
export function state(title, expression, states) {
  const options = Object.fromEntries(states.map(([text, color], index) => [index, { text, color, index }]))
  return { ...statPanel(title, { expr: expression }, [], { mappings: [{ type: 'value', options }] }), width: 8 }
}

/** The legends of the series. A series has `color` unless its value is 0. */
export function names(title, expression, legendFormat, color) {
  const panel = statPanel(title, { expr: expression, legendFormat }, [
    [0, 'green'],
    [1, color],
  ])
  return { ...panel, width: 8, options: { ...panel.options, textMode: 'name', orientation: 'horizontal' } }
}

/** A missing value gets the color of the base step, which therefore must not be green. */
function statPanel(title, target, colors, defaults = {}) {
  const steps = [[null, 'text'], ...colors].map(([value, color]) => ({ color, value }))
  return {
    type: 'stat',
    title,
    width: 4,
    height: 4,
    datasource: source,
    targets: [{ refId: 'A', ...target, instant: true }],
    fieldConfig: {
      defaults: {
        unit: 'short',
        decimals: 0,
        noValue: 'unknown',
        thresholds: { mode: 'absolute', steps },
        ...defaults,
      },
      overrides: [],
    },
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
