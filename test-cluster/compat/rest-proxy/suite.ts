/** Runs the examples of docs/use/rest-proxy.md as printed: with curl, with PHP and in Chromium. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { promisify } from 'node:util'
import { freePorts } from '@kavka/testkit'
import { launchBrowser } from '../../console/browser.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { same } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { codeBlocks } from '../code-blocks.ts'
import { ensureDebianPackages } from '../debian.ts'

const PROPERTIES = {
  'kavka.rest.proxy.enable': 'true',
  'kavka.rest.proxy.allow.anonymous': 'true',
  'kavka.schema.registry.enable': 'true',
  'kavka.schema.registry.allow.anonymous': 'true',
  'share.coordinator.state.topic.num.partitions': '1',
}

export const restProxySuite: CompatSuite = {
  name: 'REST Proxy',
  pace: 'long',
  hasOwnClusters: true,
  install: () => {
    ensureDebianPackages(['php-cli'], ['php', '--version'])
    ensureDebianPackages(['curl', 'jq'], ['sh', '-c', 'curl --version && jq --version'])
    return Promise.resolve()
  },
  checks: [
    {
      name: 'curl and PHP produce and consume in every format, as the manual shows',
      run: () => withCluster(3, {}, runExamples),
    },
    { name: "a browser's EventSource needs a listed origin, and resumes after the node is killed", run: runBrowser },
  ],
}

function examples(language: string): readonly string[] {
  return codeBlocks('docs/use/rest-proxy.md', language)
}

async function withCluster(
  nodes: number,
  more: object,
  use: (cluster: ProcessCluster) => Promise<void>,
): Promise<void> {
  const cluster = await ProcessCluster.start({ nodes, properties: { ...PROPERTIES, ...more } })
  try {
    await use(cluster)
  } finally {
    await cluster.dispose()
  }
}

/** Each example goes to another node. Its comments are the expected output, in which `…` stands for any text. */
async function runExamples(cluster: ProcessCluster): Promise<void> {
  const kavka = `kavka() { "${process.execPath}" "${kavkaCommand}" "$@"; }\n`
  const runs = [
    ...examples('sh').map((code) => ({ code, command: 'bash', args: ['-eo', 'pipefail', '-c', kavka + code] })),
    ...examples('php').map((code) => ({ code, command: 'php', args: ['-r', code.replace('<?php', '')] })),
  ]
  for (const [index, { code, command, args }] of runs.entries()) {
    const env = { ...process.env, KAVKA_BROKERS: cluster.bootstrap, URL: cluster.httpAddress((index % 3) + 1) }
    const { stdout } = await promisify(execFile)(command, args, { env, timeout: 60_000 })
    let at = 0
    for (const part of Array.from(code.matchAll(/^# (.*)$/gm), ([, line]) => line!.split('…')).flat()) {
      at = stdout.indexOf(part, at)
      if (at < 0) throw new Error(`The output lacks ${part}:\n${code}\n${stdout}`)
    }
    if (/"error_code":[45]/.test(stdout)) throw new Error(`A request failed:\n${code}\n${stdout}`)
  }
  await checkSchemaFormats(cluster)
}

async function checkSchemaFormats(cluster: ProcessCluster): Promise<void> {
  const schemas = {
    avro: '{"type": "record", "name": "Item", "fields": [{"name": "id", "type": "long"}]}',
    protobuf: 'syntax = "proto3"; message Item { int64 id = 1; }',
    jsonschema: '{"type": "object", "properties": {"id": {"type": "integer"}}}',
  }
  const post = async (path: string, type: string, body: string): Promise<number> =>
    (await fetch(cluster.httpAddress(1) + path, { method: 'POST', headers: { 'content-type': type }, body })).status
  const { data } = (await (await fetch(`${cluster.httpAddress(1)}/v3/clusters`)).json()) as {
    data: { cluster_id: string }[]
  }
  for (const [format, schema] of Object.entries(schemas)) {
    const v2 = (value: string): Promise<number> =>
      post(
        `/topics/${format}`,
        `application/vnd.kafka.${format}.v2+json`,
        `{"value_schema": ${JSON.stringify(schema)}, "records": [{"value": ${value}}]}`,
      )
    same(await v2('{"id": 9223372036854775807}'), 200, `${format} with v2`)
    same(await v2('{"id": "text"}'), 422, `an invalid ${format} value`)
    const v3 = `{"value": {"type": "${format.toUpperCase()}", "data": {"id": 9223372036854775806}}}`
    same(
      await post(`/v3/clusters/${data[0]!.cluster_id}/topics/${format}/records`, 'application/json', v3),
      200,
      `${format} with v3`,
    )
    const read = await fetch(
      `${cluster.httpAddress(2)}/topics/${format}/partitions/0/records?offset=0&format=${format}`,
    )
    const ids = Array.from((await read.text()).matchAll(/"id":"?(\d+)/g), ([, id]) => id)
    same(ids, ['9223372036854775807', '9223372036854775806'], `the ${format} values`)
  }
}

async function runBrowser(): Promise<void> {
  const [port] = await freePorts(1)
  const pages = createServer((_, response) => response.end('<!doctype html>')).listen(port, '127.0.0.1')
  await once(pages, 'listening')
  const browser = await launchBrowser()
  try {
    await withCluster(1, { 'kavka.rest.proxy.cors.allowed.origins': `http://localhost:${port}` }, async (cluster) => {
      const url = cluster.httpAddress(1)
      const produce = async (value: number): Promise<void> => {
        const headers = { 'content-type': 'application/vnd.kafka.json.v2+json' }
        const body = JSON.stringify({ records: [{ value }] })
        same((await fetch(`${url}/topics/orders`, { method: 'POST', headers, body })).status, 200, 'the produce status')
      }
      const visit = async (host: string) => {
        const page = await browser.newPage()
        const values: string[] = []
        page.on('console', (message) => message.type() === 'log' && values.push(message.text()))
        await page.goto(`http://${host}:${port}/`)
        await page.addScriptTag({ content: `const url = '${url}'\n${examples('js')[0]}` })
        return { page, values }
      }
      await produce(1)
      const [listed, other] = [await visit('localhost'), await visit('127.0.0.1')]
      await other.page.waitForFunction('events.readyState === EventSource.CLOSED')
      await produce(2)
      await eventually(() => listed.values.length >= 2, { what: 'the page receives two records' })
      await cluster.node(1).signal('SIGKILL')
      await cluster.startAll()
      await produce(3)
      await eventually(() => listed.values.includes('3'), { what: 'the page reconnects' })
      same([listed.values, other.values], [['1', '2', '3'], []], 'the records of the listed and the other origin')
    })
  } finally {
    await browser.close()
    pages.close()
  }
}
