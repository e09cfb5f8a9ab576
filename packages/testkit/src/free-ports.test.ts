import { execFileSync } from 'node:child_process'
import { freePorts } from './free-ports.ts'

/** Without reservations, two random sets of this size almost always overlap. */
const COUNT = 200

test('another process does not get the ports that this one has not bound yet', async () => {
  const own = new Set(await freePorts(COUNT))
  const script = `import('@kavka/testkit').then((kit) => kit.freePorts(${COUNT})).then(JSON.stringify).then(console.log)`
  const other = JSON.parse(execFileSync(process.execPath, ['-e', script], { encoding: 'utf8' })) as number[]
  expect(new Set([...own, ...other]).size).toBe(2 * COUNT)
})
