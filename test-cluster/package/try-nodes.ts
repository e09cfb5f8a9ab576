import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@kavka/testkit'
import { command, started, stopped } from './installation.ts'
import { tryClient, tryClientPackage } from './try-client.ts'
import { tryStreams } from './try-streams.ts'

export async function tryNode(folder: string, root: string, clientFolder?: string): Promise<void> {
  const [port] = await freePorts(1)
  const freePortsElsewhere = [
    'kavka.http.port=0',
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`,
    'controller.quorum.voters=1@127.0.0.1:0',
  ]
  const node = await started(
    folder,
    ['dev', ...freePortsElsewhere.flatMap((property) => ['--override', property])],
    'serving',
  )
  try {
    tryRecords(folder, `127.0.0.1:${port}`)
    assert.match(command(folder, `kafka-groups.sh --bootstrap-server 127.0.0.1:${port} --list`), /shop/)
    tryClient(folder, `127.0.0.1:${port}`)
    if (clientFolder !== undefined) tryClientPackage(clientFolder, `127.0.0.1:${port}`)
    await tryStreams(folder, root, `127.0.0.1:${port}`)
  } finally {
    await stopped(node)
  }
}

export async function tryCluster(folder: string): Promise<void> {
  const ports = await freePorts(9)
  const files = join(folder, 'three')
  mkdirSync(files)
  const voters = [1, 2, 3].map((id) => `${id}@127.0.0.1:${ports[id + 2]}`).join(',')
  for (const id of [1, 2, 3]) {
    writeFileSync(
      join(files, `node-${id}.properties`),
      [
        `node.id=${id}`,
        'process.roles=broker,controller',
        'controller.listener.names=CONTROLLER',
        `controller.quorum.voters=${voters}`,
        `listeners=PLAINTEXT://127.0.0.1:${ports[id - 1]},CONTROLLER://127.0.0.1:${ports[id + 2]}`,
        `kavka.http.port=${ports[id + 5]}`,
        `log.dirs=${join(files, `data-${id}`)}`,
        'default.replication.factor=3',
        'min.insync.replicas=2',
        'offsets.topic.replication.factor=3',
      ].join('\n'),
    )
  }
  const cluster = await started(folder, ['cluster', 'three'], 'Kavka is running: 3 nodes')
  try {
    tryRecords(folder, `127.0.0.1:${ports[1]}`)
    assert.match(command(folder, `kavka cluster health --wait --brokers 127.0.0.1:${ports[2]}`), /HEALTHY +yes/)
    await tryConsole(`http://127.0.0.1:${ports[6]}`)
  } finally {
    await stopped(cluster)
  }
}

async function tryConsole(origin: string): Promise<void> {
  const page = await (await fetch(origin, { headers: { accept: 'text/html' } })).text()
  const script = /src="\.(\/assets\/[^"]+\.js)"/.exec(page)?.[1]
  assert.ok(script, `The console's page loads no script: ${page}`)
  assert.match(await (await fetch(origin + script)).text(), /This node is unreachable/)
}

function tryRecords(folder: string, brokers: string): void {
  const environment = { KAVKA_BROKERS: brokers }
  command(folder, 'kavka topic create baskets', environment)
  command(folder, 'kavka produce baskets --key alice --compression zstd', environment, '3 pears\n1 plum\n')
  assert.equal(
    command(folder, 'kavka consume baskets --group shop --end', environment),
    'alice\t3 pears\nalice\t1 plum\n',
  )
}
