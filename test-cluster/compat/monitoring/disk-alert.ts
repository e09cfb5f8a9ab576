/** Runs KafkaDiskFillsUp on generated histories of a disk, with `promtool test rules`. */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { succeeded } from '../check.ts'
import { promtool } from '../prometheus/prometheus-programs.ts'
import type { PrometheusVersion } from '../prometheus/prometheus-programs.ts'
import { alertsFile } from './shipped-queries.ts'

interface History {
  readonly name: string
  /** The free space in percent. */
  readonly free: (minute: number) => number
  /** Periods in minutes, during all of which the alert must fire, or must not fire. */
  readonly firing?: readonly [from: number, to: number]
  readonly silent?: readonly [from: number, to: number]
}

const START = 35
const STEPS_PER_MINUTE = 2
const FIRING = 'count(ALERTS{alertname="KafkaDiskFillsUp", alertstate="firing"}) or vector(0)'

/** The disk is idle until START, and full `minutes` later. */
function steady(percent: number, minutes: number): History {
  return {
    name: `${percent}% fill in ${minutes} minutes`,
    free: (minute) => percent * Math.min(1, 1 - (minute - START) / minutes),
    silent: [0, Math.max(START, START + minutes - 50)],
    firing: [Math.max(START + 5, START + minutes - 30), START + minutes + 5],
  }
}

/** Retention frees `height` percent once per `period`. */
const tooth = (minute: number, period: number, height: number): number => (height * (minute % period)) / period

const HISTORIES: readonly History[] = [
  steady(50, 8),
  steady(50, 35),
  steady(50, 43),
  steady(95, 100),
  { name: 'retention keeps up', free: (minute) => 40 - tooth(minute, 5, 10), silent: [70, 100] },
  {
    name: 'retention frees less than is written',
    free: (minute) => 90 - Math.max(0, minute - START) - tooth(minute, 5, 5),
    firing: [START + 55, START + 85],
  },
  {
    name: 'retention stops',
    free: (minute) => 60 - (minute < 80 ? tooth(minute, 5, 5) : minute - 80),
    silent: [0, 90],
    firing: [110, 140],
  },
  { name: 'hourly retention barely keeps up', free: (minute) => 70 - tooth(minute, 60, 50), firing: [55, 150] },
  { name: 'a single burst', free: (minute) => (minute < START ? 50 : 42), silent: [0, 70] },
  {
    name: 'space is freed',
    free: (minute) => (minute < 20 ? 50 - 2 * minute : 80),
    firing: [5, 20],
    silent: [95, 100],
  },
]

export function testDiskAlert(version: PrometheusVersion): void {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'kavka-disk-alert-'))
  const file = join(directory.path, 'test.json')
  // The other rules would take most of the time.
  const rules = join(directory.path, 'rules.yaml')
  const [, ofDisk] = /^( +- record: kavka:log_directory_free:ratio\n[^]*?#kafkadiskfillsup\n)/m.exec(
    readFileSync(alertsFile, 'utf8'),
  )!
  writeFileSync(rules, `groups:\n  - name: disk\n    rules:\n${ofDisk}`)
  writeFileSync(file, JSON.stringify({ rule_files: [rules], evaluation_interval: '1m', tests: HISTORIES.map(testOf) }))
  succeeded(promtool(version, ['test', 'rules', file]))
}

function testOf({ name, free, firing, silent }: History): object {
  const steps = Math.max(firing?.[1] ?? 0, silent?.[1] ?? 0) * STEPS_PER_MINUTE + 1
  const usable = Array.from({ length: steps }, (_, step) => Math.max(0, free(step / STEPS_PER_MINUTE)).toFixed(3))
  const during = (aggregate: string, value: number, period: History['firing']): object[] =>
    period === undefined
      ? []
      : [
          {
            expr: `${aggregate}((${FIRING})[${(period[1] - period[0]) * 60 + 1}s:1m])`,
            eval_time: `${period[1]}m`,
            exp_samples: [{ labels: '{}', value }],
          },
        ]
  return {
    name,
    interval: `${60 / STEPS_PER_MINUTE}s`,
    input_series: [
      { series: 'kavka_log_directory_total_bytes{directory="/data"}', values: `100x${steps}` },
      { series: 'kavka_log_directory_usable_bytes{directory="/data"}', values: usable.join(' ') },
    ],
    promql_expr_test: [...during('min_over_time', 1, firing), ...during('max_over_time', 0, silent)],
  }
}
