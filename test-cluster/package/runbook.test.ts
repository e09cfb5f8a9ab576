import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const read = (path: string): string => readFileSync(join(__dirname, '../..', path), 'utf8')

const alerts = read('deploy/helm/kavka/monitoring/alerts.yaml')
  .split('- alert: ')
  .slice(1)
  .map((rule) => ({
    name: /^\w+/.exec(rule)![0],
    severity: /severity: (\w+)/.exec(rule)?.[1],
    runbook: /runbook: (\S+)/.exec(rule)?.[1],
  }))

test('every alert links to its runbook entry, which states the same severity', () => {
  const entries = Array.from(read('docs/runbook.md').matchAll(/^## (\w+)\n\n\*\*(\w+)\./gm), ([, name, severity]) => ({
    name: name!,
    severity: severity!.toLowerCase(),
    runbook: `docs/runbook.md#${name!.toLowerCase()}`,
  }))
  expect(alerts.length).toBeGreaterThan(0)
  expect(new Set(alerts)).toEqual(new Set(entries))
})

/** Installed copies of released alert rules link to these entries, so neither the page nor its headings may move. */
const RELEASED_ALERTS = [
  'KafkaBrokerDown',
  'KafkaCertificateExpires',
  'KafkaClusterDown',
  'KafkaDeadLetterQueueBlocked',
  'KafkaDiskFillsUp',
  'KafkaGroupFallsBehind',
  'KafkaLogDirectoryFailed',
  'KafkaNoActiveController',
  'KafkaNodeNotScraped',
  'KafkaNodeOverloaded',
  'KafkaPartitionsWithoutLeader',
  'KafkaPlacementOperationStalled',
  'KafkaProcessKeepsRestarting',
  'KafkaReplicaMissing',
  'KafkaTombstoneRemovalBlocked',
  'KafkaUncleanElection',
  'KafkaWritesRefused',
]

test('the runbook links of released alert rules resolve', () => {
  const headings = read('docs/runbook.md').split('\n')
  expect(RELEASED_ALERTS.filter((name) => !headings.includes(`## ${name}`))).toEqual([])
})

test('every aggregation and match by job also keeps the namespace', () => {
  const groupings = read('deploy/helm/kavka/monitoring/alerts.yaml').match(/\b(?:by|on) \([^)]*\bjob\b[^)]*\)/g)!
  expect(groupings.filter((labels) => !labels.includes('namespace'))).toEqual([])
})

test("the Compose file's Prometheus has the relabeling rules of the chart", () => {
  const rulesIn = (path: string): string[] | null => read(path).match(/- \{source_labels.*/g)
  expect(rulesIn('deploy/prometheus/prometheus.yaml')).toEqual(rulesIn('deploy/helm/kavka/monitoring/relabeling.yaml'))
})
