/** The Prometheus configuration of a secured cluster, with a credential that can read only the metrics. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { addressText } from '@kavka/client'
import { readTextFile, servesHttps } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'
import { written } from '../session/local-change.ts'
import type { FileStep } from '../session/local-change.ts'
import { AUTHORITY_FILE } from './certificates.ts'
import { httpHostOf } from './http-ports.ts'
import { newSecret, writeSecret } from './secret-files.ts'
import type { Access } from './secret-files.ts'
import type { User } from './secured-lines.ts'

const SCRAPE_FILE = 'prometheus.yaml'
const ALERTS_FILE = 'alerts.yaml'
const SCRAPER = 'kavka-prometheus'
const MONITORING = fileURLToPath(new URL('../../../../deploy/helm/kavka/monitoring', import.meta.url))

/** Returns the credential of earlier runs, or a new one. During a transition, only the Prometheus file has it. */
export function scraperOf(nodes: readonly NodeSettings[], security: string): User {
  const known = nodes.flatMap(({ config }) => config.kavkaHttpUsers).find(({ name }) => name === SCRAPER)
  const file = join(security, SCRAPE_FILE)
  const [, written] = /^ +password: "([\w-]+)"$/m.exec(existsSync(file) ? readTextFile(file) : '') ?? []
  return { name: SCRAPER, password: known?.password ?? written ?? newSecret() }
}

export function scrapeSteps(security: string): readonly FileStep[] {
  return [
    written(join(security, SCRAPE_FILE), `the Prometheus configuration, with the password of ${SCRAPER}`),
    written(join(security, ALERTS_FILE), 'the alert rules'),
  ]
}

/** Writes the configuration and the alert rules. Returns the configuration's path, or null if no node has a port. */
export function writeScrapeConfiguration(
  nodes: readonly NodeSettings[],
  { security, scraper, access }: { readonly security: string; readonly scraper: User; readonly access: Access },
): string | null {
  const scraped = nodes.filter(({ layout }) => layout.http.port > 0)
  if (scraped.length === 0) return null
  const byScheme = Map.groupBy(scraped, (node) => (servesHttps(node) ? 'https' : 'http'))
  const groups = Array.from(byScheme, ([scheme, group]) => {
    const targets = group.map((node) => addressText({ host: httpHostOf(node), port: node.layout.http.port }))
    return `      - targets: ${JSON.stringify(targets)}\n        labels: {__scheme__: ${scheme}}\n`
  })
  const file = join(security, SCRAPE_FILE)
  const text = `# \`kavka secure\` rewrites this file on every run. Keep ${AUTHORITY_FILE} and ${ALERTS_FILE} in the same directory.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [${ALERTS_FILE}]

scrape_configs:
  - job_name: kavka
    tls_config:
      ca_file: ${AUTHORITY_FILE}
    basic_auth:
      username: ${scraper.name}
      password: ${JSON.stringify(scraper.password)}
    metric_relabel_configs:
${readTextFile(join(MONITORING, 'relabeling.yaml')).trimEnd().replaceAll(/^/gm, '      ')}
    static_configs:
${groups.join('')}`
  writeSecret(file, text, access)
  writeFileSync(join(security, ALERTS_FILE), readTextFile(join(MONITORING, ALERTS_FILE)))
  return file
}
