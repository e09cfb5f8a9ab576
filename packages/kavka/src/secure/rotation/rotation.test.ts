/** Tests the file changes of the rotations. `npm run scenario -- secure` tests them with running nodes. */
import { generateKeyPairSync, X509Certificate } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadAuthority } from '@kavka/security'
import { freePorts } from '@kavka/testkit'
import type { LocalChange } from '../../session/local-change.ts'
import { certificatesIn } from '../certificates.ts'
import { prepareSecuring } from '../secure-directory.ts'
import { readSecuredDirectory } from '../secured-directory.ts'
import type { SecuredDirectory } from '../secured-directory.ts'
import { distrustOldAuthority, switchToNewAuthority, trustNewAuthority } from './authority.ts'
import { finishSecretRotation, startSecretRotation } from './cluster-secret.ts'

/** Searching for primes takes a random time, so all certificates share two keys. */
const [oldKey, newKey] = [0, 1].map(() => {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 })
  return () => Promise.resolve(privateKey.export({ type: 'pkcs8', format: 'pem' }) as string)
})

let directory: string

beforeAll(loadAuthority)

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kavka-rotation-'))
  const [port] = await freePorts(1)
  writeFileSync(
    join(directory, 'node.properties'),
    `listeners=PLAINTEXT://127.0.0.1:${port}\nlog.dirs=${directory}/data\n`,
  )
})

afterEach(() => rmSync(directory, { recursive: true }))

/** Each write replaces a file, which changes its inode or its time. */
function fileStates(): ReadonlyMap<string, string> {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name))
  const files = paths.filter((path) => statSync(path).isFile())
  return new Map(files.map((path) => [path, `${statSync(path).ino} ${statSync(path).mtimeMs}`]))
}

/** Applies a change, and checks that it touches exactly the files of its plan. */
async function applied<Result>(prepared: LocalChange<Result> | Promise<LocalChange<Result>>): Promise<Result> {
  const before = fileStates()
  const change = await prepared
  expect(fileStates()).toEqual(before)
  const result = await change.apply()
  const after = fileStates()
  const touched = [...new Set([...before.keys(), ...after.keys()])].filter(
    (path) => before.get(path) !== after.get(path),
  )
  const actionOn = (path: string): string => (!before.has(path) ? 'create' : after.has(path) ? 'replace' : 'remove')
  expect(change.files.map(({ action, path }) => `${action} ${path}`).toSorted()).toEqual(
    touched.map((path) => `${actionOn(path)} ${path}`).toSorted(),
  )
  return result
}

const secure = (): Promise<unknown> =>
  applied(prepareSecuring(directory, { hosts: [], installedAt: null, phase: 'closed' }, oldKey))
const current = (): SecuredDirectory => readSecuredDirectory(directory)
const read = (name: string): string => readFileSync(join(directory, 'security', name), 'utf8')

function secrets(): readonly (string | null)[] {
  const { config } = current().members[0]!.settings
  return [config.kavkaClusterSecret, config.kavkaClusterAlternateSecret]
}

test('files that `kavka secure` has not written are rejected', () => {
  expect(current).toThrow('`kavka secure` has not written')
})

test('the new secret survives a repeated step and a renewal, and then replaces the old one', async () => {
  await secure()
  await expect(finishSecretRotation(current())).rejects.toThrow('no rotation of the cluster secret is in progress')
  const [old] = secrets()
  await applied(startSecretRotation(current()))
  const [, next] = secrets()
  await applied(startSecretRotation(current()))
  await secure()
  expect(secrets()).toEqual([old, expect.any(String)])
  expect(await applied(finishSecretRotation(current()))).toContain('could not check node 1')
  expect(secrets()).toEqual([next, null])
})

test('a CA whose key is lost is replaced in three steps, each of which checks the previous one', async () => {
  await secure()
  rmSync(join(directory, 'security', 'authority-key.pem'))
  expect(() => switchToNewAuthority(current(), newKey)).toThrow('no rotation of the CA is in progress')
  for (let run = 0; run < 2; run++) await applied(trustNewAuthority(current(), newKey))
  const [, next, ...more] = certificatesIn(read('authority.pem'))
  expect(more).toEqual([])
  await expect(distrustOldAuthority(current())).rejects.toThrow('is from the old CA')
  for (let run = 0; run < 2; run++) await applied(switchToNewAuthority(current(), newKey))
  await secure()
  await applied(distrustOldAuthority(current()))
  expect(certificatesIn(read('authority.pem'))).toEqual([next])
  expect(new X509Certificate(read('node-1.pem')).verify(new X509Certificate(next!).publicKey)).toBe(true)
})
