import { chmodSync, mkdirSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { TestNodes } from '../../testing/test-nodes.ts'

let nodes: TestNodes
let directory: string

const accessOfOthers = (name: string): number => statSync(join(directory, name)).mode & 0o007

beforeEach(async () => {
  nodes = new TestNodes()
  directory = nodes.directories(1)[0]!
  await nodes.startAll(1)
  await nodes.stop(1)
  for (const name of ['.', ...readdirSync(directory)]) chmodSync(join(directory, name), 0o755)
}, 30_000)
afterEach(() => nodes.clear(), 30_000)

test('a node closes a directory that has only its own entries', async () => {
  await nodes.start(1)
  expect(accessOfOthers('.')).toBe(0)
}, 30_000)

test('a node closes only its own entries of a directory that has others', async () => {
  mkdirSync(join(directory, 'www'))
  chmodSync(join(directory, 'www'), 0o755)
  await nodes.start(1)
  await nodes.stop(1)
  expect(['.', ...readdirSync(directory)].filter((name) => accessOfOthers(name) !== 0)).toEqual(['.', 'www'])
}, 30_000)

test("a node does not change the mode of another cluster's directory", async () => {
  nodes.clusterId = 'MkU3OEVBNTcwNTJENDM2Qg'
  await expect(nodes.start(1)).rejects.toThrow(/cluster/i)
  expect(accessOfOthers('.')).toBe(5)
}, 30_000)
