import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defaultStateDir } from './default-state-dir.ts'

let folder: string
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'kavka-state-dir-'))))
afterEach(() => rmSync(folder, { recursive: true }))

const chosen = () => defaultStateDir('shop', { XDG_STATE_HOME: join(folder, 'state'), TMPDIR: folder })

test("the state is kept in the user's state directory", () => {
  expect(chosen()).toEqual({ path: join(folder, 'state/kavka/streams'), warning: null })
})

test('state in the temporary directory is named until the application has its own', () => {
  mkdirSync(join(folder, 'kavka-streams/shop'), { recursive: true })
  expect(chosen().warning).toContain(`Ignoring the state in ${folder}/kavka-streams/shop`)
  mkdirSync(join(chosen().path, 'shop'), { recursive: true })
  expect(chosen().warning).toBeNull()
})

test('an application without a usable home directory runs, with a warning', () => {
  writeFileSync(join(folder, 'state'), '')
  expect(chosen()).toEqual({ path: join(folder, 'kavka-streams'), warning: expect.stringContaining('Set stateDir') })
})
