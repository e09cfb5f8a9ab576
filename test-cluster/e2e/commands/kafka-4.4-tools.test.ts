import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runHere } from '../../compat/tools/run-here.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

test('the tools run the commands that Kafka 4.4 added', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-tools-'))
  const cluster = await ProcessCluster.start({ nodes: 1 })
  const run = async (line: string): Promise<string> => {
    const [tool, ...args] = line.split(' ')
    const { stdout, stderr, exitCode } = await runHere(tool!, [...args, '--bootstrap-server', cluster.bootstrap], '')
    return `${stdout}${stderr}(exit ${exitCode})`
  }
  try {
    expect(await run('kafka-cluster api-versions')).toMatch(
      /\(id: 1 rack: null isFenced: false\) -> \(\n\tProduce\(0\)/,
    )
    expect(await run('kafka-cluster unregister-controller --id 7')).toMatch(/ControllerIdNotRegistered.*\(exit 1\)/s)

    await run('kafka-topics --create --topic orders --partitions 1')
    const perfTest = 'kafka-producer-perf-test --topic orders --num-records 3 --payload-monotonic --throughput -1'
    await run(`${perfTest} --record-key-range 2 --key-distribution range`)
    const consume = 'kafka-console-consumer --topic orders --partition 0 --offset 0 --max-messages 3'
    expect(await run(`${consume} --formatter-property print.key=true`)).toContain('0\t0\n1\t1\n0\t2\n')

    const reset = 'kafka-share-groups --reset-offsets --group workers --export'
    writeFileSync(join(directory, 'offsets.csv'), 'orders,0,1\n')
    expect(await run(`${reset} --topic orders --to-current --dry-run`)).toBe('orders,0,3\n\n(exit 0)')
    expect(await run(`${reset} --from-file ${directory}/offsets.csv --execute`)).toBe('orders,0,1\n\n(exit 0)')
    expect(await run(`${reset} --topic orders --to-offset 2 --dry-run`)).toBe('orders,0,2\n\n(exit 0)')
    expect(await run(`${reset} --all-topics --to-current --dry-run`)).toBe('orders,0,1\n\n(exit 0)')

    expect(await run('kafka-streams-groups --describe --topology --group app')).toMatch(/GroupIdNotFound.*\(exit 1\)/s)
  } finally {
    await cluster.dispose()
    rmSync(directory, { recursive: true })
  }
}, 30_000)
