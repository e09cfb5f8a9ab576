// Writes the Grafana dashboards from `scripts/dashboards/`; `--check` only compares.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cluster } from './dashboards/cluster.mjs'
import { nodes } from './dashboards/nodes.mjs'
import { topics } from './dashboards/topics.mjs'
import { root } from './toolchain.mjs'

const COLUMNS = 24

/** Dashboard variables and the queries that populate them. */
const variables = {
  job: { label: 'Cluster', query: 'label_values(kafka_server_kafkaserver_brokerstate, job)' },
  // Outside Kubernetes the variable is empty, which matches the series without that label.
  namespace: { label: 'Namespace', query: 'label_values(kafka_server_kafkaserver_brokerstate{job="$job"}, namespace)' },
  instance: {
    label: 'Node',
    query: 'label_values(kafka_server_kafkaserver_brokerstate{job="$job", namespace="$namespace"}, instance)',
    several: true,
  },
  topic: {
    label: 'Topic',
    query: 'label_values(kafka_topic_partitions{job="$job", namespace="$namespace"}, topic)',
    several: true,
  },
  group: {
    label: 'Group',
    query: 'label_values(kafka_consumergroup_members{job="$job", namespace="$namespace"}, consumergroup)',
    several: true,
  },
}

function dashboardOf({ file, title, description, variables: names, rows, collapsed = [] }) {
  return {
    uid: `kavka-${file}`,
    title,
    description,
    tags: ['kafka', 'kavka'],
    schemaVersion: 39,
    refresh: '30s',
    time: { from: 'now-1h', to: 'now' },
    editable: true,
    graphTooltip: 1,
    templating: {
      list: [
        { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' },
        ...names.map(variableOf),
      ],
    },
    panels: placed(rows, collapsed),
  }
}

function variableOf(name) {
  const { label, query, several = false } = variables[name]
  const all = several
    ? { multi: true, includeAll: true, allValue: '.*', current: { text: 'All', value: '$__all' } }
    : {}
  return {
    name,
    label,
    type: 'query',
    datasource: { type: 'prometheus', uid: '${datasource}' },
    query: { query, refId: name },
    refresh: 2,
    sort: 1,
    ...all,
  }
}

/** Lays out panels from left to right under the title of their row. A collapsed row contains its panels. */
function placed(rows, collapsedTitles) {
  const panels = []
  let [id, top] = [0, 0]
  for (const [title, members] of rows) {
    const collapsed = collapsedTitles.includes(title)
    const row = { id: ++id, type: 'row', title, collapsed, gridPos: { h: 1, w: COLUMNS, x: 0, y: top }, panels: [] }
    panels.push(row)
    const parent = collapsed ? row.panels : panels
    let [x, y, bottom] = [0, top + 1, top + 1]
    for (const { width, height, ...panel } of members) {
      if (x + width > COLUMNS) [x, y] = [0, bottom]
      parent.push({ id: ++id, ...panel, gridPos: { h: height, w: width, x, y } })
      x += width
      bottom = Math.max(bottom, y + height)
    }
    top = collapsed ? top + 1 : bottom
  }
  return panels
}

let isStale = false
for (const dashboard of [cluster, topics, nodes]) {
  const path = join(root, 'deploy/helm/kavka/monitoring/dashboards', `${dashboard.file}.json`)
  const text = `${JSON.stringify(dashboardOf(dashboard), null, 1)}\n`
  if (!process.argv.includes('--check')) writeFileSync(path, text)
  else if (readFileSync(path, 'utf8') !== text) {
    isStale = true
    console.error(`${path} is stale: node scripts/gen-dashboards.mjs`)
  }
}
process.exitCode = isStale ? 1 : 0
