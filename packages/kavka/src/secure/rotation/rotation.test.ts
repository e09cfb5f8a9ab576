/** Tests the file changes of the rotations. `npm run scenario -- secure` tests them with running nodes. */
import { generateKeyPairSync, X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadAuthority } from '@kavka/security'
import { freePorts } from '@kavka/testkit'
import { certificatesIn } from '../certificates.ts'
import { secureDirectory } from '../secure-directory.ts'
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

const secure = (): Promise<unknown> =>
  secureDirectory(directory, { hosts: [], installedAt: null, phase: 'closed' }, oldKey)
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
  startSecretRotation(current())
  const [, next] = secrets()
  startSecretRotation(current())
  await secure()
  expect(secrets()).toEqual([old, expect.any(String)])
  expect(await finishSecretRotation(current())).toContain('could not check node 1')
  expect(secrets()).toEqual([next, null])
})

test('a CA whose key is lost is replaced in three steps, each of which checks the previous one', async () => {
  await secure()
  rmSync(join(directory, 'security', 'authority-key.pem'))
  await expect(switchToNewAuthority(current(), newKey)).rejects.toThrow('no rotation of the CA is in progress')
  for (let run = 0; run < 2; run++) await trustNewAuthority(current(), newKey)
  const [, next, ...more] = certificatesIn(read('authority.pem'))
  expect(more).toEqual([])
  await expect(distrustOldAuthority(current())).rejects.toThrow('is from the old CA')
  for (let run = 0; run < 2; run++) await switchToNewAuthority(current(), newKey)
  await secure()
  await distrustOldAuthority(current())
  expect(certificatesIn(read('authority.pem'))).toEqual([next])
  expect(new X509Certificate(read('node-1.pem')).verify(new X509Certificate(next!).publicKey)).toBe(true)
})
