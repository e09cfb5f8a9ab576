import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { dumpLog } from './dump-log.ts'

const BOOT_ID = '/proc/sys/kernel/random/boot_id'
const bootId = existsSync(BOOT_ID) ? readFileSync(BOOT_ID, 'utf8').trim() : '?'
const JOURNAL = { '00.journal': '', 'replay-checkpoint': '' }

test.each<[string, Record<string, string>, number]>([
  ['warns once about the journal of a stopped node', JOURNAL, 1],
  ['warns about a journal from another host', { ...JOURNAL, '.lock': `${process.pid} 1 other ${bootId}\n` }, 1],
  ['does not warn while the node runs', { ...JOURNAL, '.lock': `${process.pid} 1 ${hostname()} ${bootId}\n` }, 0],
  ['does not warn after a clean shutdown', {}, 0],
])('kafka-dump-log %s', (_, files, warnings) => {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-dump-'))
  const segment = join(directory, 'orders-0', '00000000000000000000.log')
  let errors = ''
  try {
    mkdirSync(join(directory, 'orders-0'))
    writeFileSync(segment, '')
    for (const [name, content] of Object.entries(files)) writeFileSync(join(directory, name), content)
    const terminal = { out: () => {}, err: (text: string) => void (errors += text) }
    expect(dumpLog(['--files', `${segment},${segment}`], terminal as never)).toBe(0)
  } finally {
    rmSync(directory, { recursive: true })
  }
  expect(errors.split('has not been replayed')).toHaveLength(warnings + 1)
})
