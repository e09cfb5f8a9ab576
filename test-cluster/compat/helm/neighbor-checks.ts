/** The chart as Flux, a parent chart and OpenShift use it. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { same } from '../check.ts'
import { objectsIn } from './chart-objects.ts'
import { chart, helm } from './helm.ts'

const LABEL_VALUE = /^([A-Za-z\d]([\w.-]{0,61}[A-Za-z\d])?)?$/
/** Flux's digest, and versions that the limit of 63 characters cuts after each kind of separator. */
const VERSIONS = ['1.0.0+4fda46fd8c4e', ...['+', '.', '-'].map((separator) => `1.0.0-${'a'.repeat(50)}${separator}b1`)]
const PARENT = `apiVersion: v2
name: shop
version: 1.0.0
dependencies:
  - {name: kavka, version: ">=0.0.0", condition: kavka.enabled}
  - {name: kavka, version: ">=0.0.0", condition: events.enabled, alias: events}
`

export async function checkLabels(values: readonly string[]): Promise<void> {
  for (const version of VERSIONS) {
    const text = withCopy('.', (directory) => {
      const file = join(directory, 'Chart.yaml')
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/^(version|appVersion): .*/gm, `$1: ${version}`))
      return render(directory, ...values)
    })
    const labels = (await objectsIn(text)).flatMap(({ metadata }) => Object.values(metadata.labels ?? {}))
    same([labels.length > 0, labels.filter((value) => !LABEL_VALUE.test(value))], [true, []], 'invalid label values')
  }
}

export function checkParentChart(): void {
  withCopy('charts/kavka', (directory) => {
    writeFileSync(join(directory, 'Chart.yaml'), PARENT)
    const chaosTargets = (conditions: string): string[] => {
      const text = render(directory, `--set=kavka.chaos.enabled=true,events.chaos.enabled=true,${conditions}`)
      return Array.from(text.matchAll(/--kubernetes, "(.*?)"/g), ([, target]) => target!).toSorted()
    }
    same(chaosTargets('kavka.enabled=true,events.enabled=true'), ['shop', 'shop/events'], 'the clusters')
    same(chaosTargets('kavka.enabled=false,events.enabled=true'), ['shop/events'], 'the clusters')
    for (const alias of ['eventBus', 'event_bus']) {
      writeFileSync(join(directory, 'Chart.yaml'), PARENT.replaceAll('events', alias))
      same(render(directory).match(/^ {2}name: .*[A-Z_].*/gm), null, `the invalid names with the alias ${alias}`)
    }
  })
}

export function checkUserIds(values: readonly string[]): void {
  const ids = (...more: string[]): string[] =>
    [...new Set(render(chart, ...values, ...more).match(/(runAsUser|runAsGroup|fsGroup): .*/g))].toSorted()
  const openShift = '--api-versions=security.openshift.io/v1'
  const defaults = ['fsGroup: 1000', 'runAsGroup: 1000', 'runAsUser: 1000']
  same(ids(), defaults, 'the IDs')
  same(ids('--set=podSecurityContext=null'), defaults, 'the IDs with the values of an earlier chart')
  same(ids('--set=podSecurityContext.fsGroup=0'), ['fsGroup: 0', ...defaults.slice(1)], 'the IDs with fsGroup')
  same(ids(openShift), [], 'the IDs on OpenShift')
  same(ids(openShift, '--set-json=podSecurityContext.runAsUser=1000680000'), ['runAsUser: 1000680000'], 'a chosen ID')
}

function render(directory: string, ...values: string[]): string {
  const { ok, text } = helm('template', 'shop', directory, '--kube-version=1.31.0', ...values)
  if (!ok) throw new Error(text)
  return text
}

/** Calls `use` with a temporary directory that has a copy of the chart at `path`. */
export function withCopy<T>(path: string, use: (directory: string) => T): T {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-chart-'))
  try {
    cpSync(chart, join(directory, path), { recursive: true })
    return use(directory)
  } finally {
    rmSync(directory, { recursive: true })
  }
}
