import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '@kavka/testkit'
import { WriteLoad } from '../../support/load/write-load.ts'
import { same } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { ask, compose, installEngine, podman, removeAll, untilHealthy } from './container-engine.ts'
import { IMAGE, buildImage } from './images.ts'
import { kafkaComposeFile } from './kafka-compose-file.ts'
import { OUR_BROKERS, ourComposeFile } from './our-compose-file.ts'
import { securedNodes } from './secured-node.ts'
import { systemdService } from './systemd-service.ts'

/** Tests the image and the Compose files with Podman. */
export const containersSuite: CompatSuite = {
  name: 'containers',
  pace: 'long',
  install: () => {
    installEngine()
    removeAll()
    buildImage(IMAGE, { packsOnHost: true })
    return Promise.resolve()
  },
  checks: [
    {
      name: "the image: dedicated user, heap limit, health check, Kafka's tools, persistent data",
      run: clean(oneNode),
    },
    { name: 'the image with KAFKA_KAVKA_PROCESSES=2: both brokers serve and stop cleanly', run: clean(twoProcesses) },
    { name: 'the image with the TLS and SASL variables of Confluent and Bitnami', run: clean(securedNodes) },
    {
      name: 'deploy/compose.yaml: three nodes (Prometheus and Grafana have no images here)',
      run: clean(ourThreeNodes),
    },
    { name: "Kafka's compose file of three nodes with only the image changed", run: clean(kafkasThreeNodes) },
    {
      name: 'kavka install-service: starts, restarts after a kill, stops gracefully, uninstalls',
      run: clean(systemdService),
    },
  ],
}

function clean(check: () => Promise<void>): () => Promise<void> {
  return async () => {
    try {
      await check()
    } catch (error) {
      throw new Error(`${String(error)}\n${logs()}`, { cause: error })
    } finally {
      removeAll()
    }
  }
}

function logs(): string {
  const names = podman('ps', '--all', '--format', '{{.Names}}')
    .trim()
    .split('\n')
    .filter((name) => name !== '')
  return names
    .map((name) => `--- ${name}\n${Object.values(ask('podman', 'logs', '--tail', '30', name)).join('\n')}`)
    .join('\n')
}

const MEMORY_MB = 512

async function oneNode(): Promise<void> {
  const [port] = await freePorts(1)
  const address = `localhost:${port}`
  const run = (): string =>
    podman(
      'run',
      '--detach',
      '--name',
      'one',
      '--memory',
      `${MEMORY_MB}m`,
      '--publish',
      `127.0.0.1:${port}:${port}`,
      '--read-only',
      '--tmpfs',
      '/tmp',
      '--volume',
      'one:/var/lib/kafka/data',
      '--env',
      `KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://${address}`,
      IMAGE,
    )
  run()
  await untilHealthy('one')
  same(podman('exec', 'one', 'id', '-u').trim(), '1000', 'user')
  const heapBytes = Number(podman('exec', 'one', 'node', '-p', 'v8.getHeapStatistics().heap_size_limit'))
  same(
    heapBytes > 100 * 2 ** 20 && heapBytes < MEMORY_MB * 2 ** 20,
    true,
    `${heapBytes} bytes of heap fit into ${MEMORY_MB} MB`,
  )
  same(
    podman('exec', 'one', 'kafka-topics', '--bootstrap-server', address, '--create', '--topic', 'greetings').trim(),
    'Created topic greetings.',
    'kafka-topics',
  )
  podman('kill', '--signal', 'KILL', 'one')
  podman('start', 'one')
  await untilHealthy('one')
  podman('stop', '--time', '30', 'one')
  same(podman('inspect', 'one', '--format', '{{.State.ExitCode}}').trim(), '0', 'exit code of a node that was stopped')
  podman('rm', 'one')
  run()
  await untilHealthy('one')
  same(
    podman('exec', 'one', '/opt/kafka/bin/kafka-topics.sh', '--bootstrap-server', address, '--list').trim(),
    'greetings',
    'topics of a new container with the old volume',
  )
}

async function twoProcesses(): Promise<void> {
  const [first, second] = (await freePorts(2)).toSorted((a, b) => a - b) as [number, number]
  const variables = [
    'KAFKA_KAVKA_PROCESSES=2',
    `KAFKA_KAVKA_PROCESSES_PORT_STEP=${second - first}`,
    `KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:${first}`,
  ]
  const options = [
    ...[first, second].flatMap((port) => ['--publish', `127.0.0.1:${port}:${port}`]),
    ...variables.flatMap((variable) => ['--env', variable]),
  ]
  podman('run', '--detach', '--name', 'host', '--read-only', '--tmpfs', '/tmp', ...options, IMAGE)
  await untilHealthy('host')
  const load = await WriteLoad.start({
    bootstrap: `localhost:${first}`,
    topic: 'orders',
    partitions: 2,
    replicationFactor: 1,
  })
  try {
    same((await load.client.metadata(null)).brokers.length, 2, 'brokers')
    await sleep(2_000)
    await load.stop()
    const { acknowledged, lost } = await load.verify()
    same([acknowledged > 0, lost], [true, 0], 'records written, and lost')
  } finally {
    load.close()
  }
  podman('stop', '--time', '30', 'host')
  same(podman('inspect', 'host', '--format', '{{.State.ExitCode}}').trim(), '0', 'exit code of the supervisor')
}

async function ourThreeNodes(): Promise<void> {
  const ports = await freePorts(3)
  await threeNodes(ourComposeFile(ports), ports, OUR_BROKERS)
}

async function kafkasThreeNodes(): Promise<void> {
  const ports = (await freePorts(3)) as [number, number, number]
  await threeNodes(kafkaComposeFile(IMAGE, ports), ports, [])
}

/** Checks that clients on the host can write to all three nodes and read everything back. */
async function threeNodes(text: string, ports: readonly number[], services: readonly string[]): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'kavka-compose-'))
  const file = join(folder, 'compose.yaml')
  try {
    writeFileSync(file, text)
    compose(file, 'up', '--detach', ...services)
    const load = await WriteLoad.start({
      bootstrap: ports.map((port) => `localhost:${port}`).join(','),
      topic: 'orders',
      partitions: 3,
    })
    await sleep(2_000)
    await load.stop()
    const { acknowledged, lost } = await load.verify()
    load.close()
    same([acknowledged > 0, lost], [true, 0], 'records written, and lost')
    compose(file, 'down')
  } finally {
    rmSync(folder, { recursive: true })
  }
}
