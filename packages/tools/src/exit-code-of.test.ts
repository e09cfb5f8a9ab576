import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runTool } from './run-tool.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-mistakes-'))
afterAll(() => rmSync(directory, { recursive: true }))

async function said(command: string): Promise<{ readonly exitCode: number; readonly text: string }> {
  let text = ''
  const [tool, ...args] = command.split(' ')
  const exitCode = await runTool(tool!, args, {
    out: (part) => void (text += part),
    err: (part) => void (text += part),
    write: async () => true,
    input: (async function* () {})(),
    isInteractive: false,
    onInterrupt: () => {},
    columns: undefined,
    environment: {},
  })
  return { exitCode, text }
}

test.each([
  ['kafka-console-consumer --bootstrap-server localhost:1 --include (', '( is an invalid regex.\n'],
  [
    'kafka-console-consumer --bootstrap-server localhost:1 --topic a --command-config /nowhere',
    '/nowhere cannot be read: ',
  ],
  ['kafka-get-offsets --bootstrap-server localhost:1 --topic (', 'Error occurred: ( is an invalid regex.\n'],
  [
    'kafka-verifiable-consumer --bootstrap-server nowhere --topic a --group-id b',
    'Invalid url in bootstrap.servers: nowhere\n',
  ],
  ['kafka-verifiable-producer --bootstrap-server nowhere --topic a', 'Invalid url in bootstrap.servers: nowhere\n'],
])('%s exits with an error message', async (command, sentence) => {
  expect(await said(command)).toEqual({ exitCode: 1, text: expect.stringContaining(sentence) })
})

test.each([
  ['null', 'Replica election data is empty', 'is no valid JSON'],
  ['{"partitions":{}}', '"partitions" must be a list', '"partitions" must be a list'],
  ['{"partitions":[null]}', 'A partition needs a topic, as text: null', 'A partition needs a topic, as text: null'],
  ['{"partitions":[{"topic":"a","partition":"0"}]}', 'A partition needs its number', 'A partition needs its number'],
])('rejects the file %s and names the problem', async (text, ofElection, ofReassignment) => {
  const file = join(directory, 'partitions.json')
  writeFileSync(file, text)
  const election = await said(
    `kafka-leader-election --bootstrap-server localhost:1 --election-type preferred --path-to-json-file ${file}`,
  )
  expect(election).toEqual({ exitCode: 1, text: expect.stringContaining(ofElection) })
  const reassignment = await said(
    `kafka-reassign-partitions --bootstrap-server localhost:1 --verify --reassignment-json-file ${file}`,
  )
  expect(reassignment).toEqual({ exitCode: 1, text: expect.stringContaining(ofReassignment) })
})

test('a misspelled setting causes a warning and does not change the exit code', async () => {
  const { exitCode, text } = await said(
    'kafka-console-producer --bootstrap-server localhost:1 --topic a --command-property linger.sm=1',
  )
  expect(text).toContain('WARN Ignoring the unknown client setting linger.sm. Did you mean linger.ms?\n')
  expect(exitCode).toBe(0)
})
