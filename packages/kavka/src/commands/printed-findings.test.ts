/** The text and the exit code of commands that report on nodes in this process. */
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '@kavka/testkit'
import { emptyProgram } from '../empty-program.ts'
import { startNode } from '../index.ts'
import { startCluster } from '../testing.ts'
import { addHealthCommand } from './cluster/health.ts'
import { addDoctorCommand } from './doctor.ts'
import { addCreateTopicCommand } from './topic/create.ts'

jest.setTimeout(60_000)

/** Returns the exit code in the first line, followed by the output. */
async function kavka(line: string): Promise<string> {
  const program = emptyProgram()
  addDoctorCommand(program)
  addHealthCommand(program.command('cluster'))
  addCreateTopicCommand(program.command('topic'))
  let output = ''
  const write = jest.spyOn(process.stdout, 'write').mockImplementation((text, done) => {
    output += String(text)
    if (typeof done === 'function') (done as () => void)()
    return true
  })
  try {
    await program.parseAsync(line.split(' '), { from: 'user' })
    return `exit ${process.exitCode ?? 0}\n${output}`
  } finally {
    write.mockRestore()
    process.exitCode = 0
  }
}

async function untilPrinted(line: string, text: string): Promise<string> {
  for (;;) {
    const output = await kavka(line)
    if (output.includes(text)) return output
    await sleep(100)
  }
}

test("doctor clears a bucket only if it has the cluster's marker", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-doctor-'))
  const [bucket, file] = [join(directory, 'bucket'), join(directory, 'server.properties')]
  const [port] = await freePorts(1)
  const doctor = `doctor --bucket ${file}`
  const UNCONFIRMED = /^exit 0\n.*The marker was not checked.*not confirmed to be the cluster's bucket\.\n$/s
  const MISSING = /^exit 1\n.*marker markers\/1-\w+\.json is missing.*kavka bucket adopt.*\n1 problem found\.\n$/s
  try {
    mkdirSync(bucket)
    writeFileSync(
      file,
      `listeners=PLAINTEXT://127.0.0.1:${port}\nkavka.bucket.url=${bucket}\nlog.dirs=${directory}/data\n`,
    )
    expect(await kavka(doctor)).toMatch(UNCONFIRMED)
    const properties = { 'kavka.bucket.url': bucket, 'remote.log.manager.task.interval.ms': 100 }
    await using node = await startNode({ port: port!, properties })
    expect(await kavka(doctor)).toMatch(UNCONFIRMED)
    await kavka(`topic create orders -c remote.storage.enable=true --brokers ${node.bootstrap[0]}`)
    await untilPrinted(doctor, 'No problem was found with the bucket.')
    renameSync(bucket, `${bucket}.old`)
    expect(await kavka(doctor)).toMatch(/^exit 1\n/)
    mkdirSync(join(bucket, 'markers'), { recursive: true })
    expect(await kavka(doctor)).toMatch(MISSING)
    writeFileSync(join(bucket, 'markers', `1-${'0'.repeat(32)}.json`), '{}')
    expect(await kavka(doctor)).toMatch(MISSING)
  } finally {
    rmSync(directory, { recursive: true })
  }
})

test('a topic that lacks replicas gets notes in a healthy cluster, and a stopped broker is named by its ID', async () => {
  await using cluster = await startCluster({ nodes: 3, properties: { 'default.replication.factor': 4 } })
  const brokers = `--brokers ${cluster.node(1).address}`
  const health = `cluster health ${brokers}`
  expect(await kavka(`topic create fixed --replicas 2 ${brokers}`)).not.toContain('Note')
  expect(await kavka(`topic create orders ${brokers}`)).toMatch(/ 3\n\nNote: The default replication factor is 4\. /)
  expect(await untilPrinted(health, 'gaining')).toMatch(/^exit 0\n.*Note: 1 topic\(s\) are still gaining .*: orders\./s)
  await cluster.node(3).stop()
  expect(await untilPrinted(health, 'brokers down: ID 3')).toMatch(/^brokers down +ID 3$/m)
  expect(await kavka(`${health} --json`)).toContain('"brokers down: 3"')
})
