/** The queries in Kavka's bundled dashboards and alerts. */
import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { JOB } from './kafka-dashboards.ts'

const monitoring = fileURLToPath(new URL('../../../deploy/helm/kavka/monitoring/', import.meta.url))
/** Substitutions for Grafana's dashboard variables. */
const VARIABLES: ReadonlyArray<readonly [string, string]> = [
  ['$__rate_interval', '1m'],
  ['$job', JOB],
  ['$namespace', ''],
  ['$instance', '.*'],
  ['$topic', '.*'],
  ['$group', '.*'],
]

export const alertsFile = join(monitoring, 'alerts.yaml')

interface Panel {
  readonly title: string
  readonly targets?: readonly { readonly expr: string }[]
  /** The panels of a collapsed row. */
  readonly panels?: readonly Panel[]
}

interface Dashboard {
  readonly title: string
  readonly panels: readonly Panel[]
}

/** Returns each query with the name of its panel. */
export function queriesOfDashboards(): readonly { readonly panel: string; readonly expression: string }[] {
  const files = readdirSync(join(monitoring, 'dashboards')).map((name) =>
    readFileSync(join(monitoring, 'dashboards', name), 'utf8'),
  )
  return files
    .map((text) => JSON.parse(text) as Dashboard)
    .flatMap(({ title, panels }) =>
      panels
        .flatMap((panel) => panel.panels ?? panel)
        .flatMap((panel) =>
          (panel.targets ?? []).map(({ expr }) => ({ panel: `${title}, ${panel.title}`, expression: filledIn(expr) })),
        ),
    )
}

/** Returns the series that the alerts use. An inactive alert has no result, so its input series are checked instead. */
export function seriesOfAlerts(): readonly string[] {
  const expressions = [...readFileSync(alertsFile, 'utf8').matchAll(/(?:^ +expr:|printf) (.*)$/gm)].map(
    ([, expression]) => expression!,
  )
  return [
    ...new Set(
      expressions.flatMap((expression) => expression.match(/\b(?:(?:kafka|kavka|nodejs|process)_\w+|up)\b/g) ?? []),
    ),
  ]
}

function filledIn(expression: string): string {
  return VARIABLES.reduce((text, [name, value]) => text.replaceAll(name, value), expression)
}
