/** Tests the dependency audit of `npm run check` against a local fake registry. No other registry is contacted. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'

const audit = fileURLToPath(new URL('../../scripts/audit.mjs', import.meta.url))
const ADVISORIES = '/-/npm/v1/security/advisories/bulk'
const home = mkdtempSync(join(tmpdir(), 'kavka-audit-'))
afterAll(() => rmSync(home, { recursive: true }))

/** Runs the audit against a registry that returns the given advisory response. */
async function checkedAgainst(
  status: number,
  answer: string,
): Promise<{ readonly code: number; readonly said: string }> {
  const registry = createServer((request, response) => {
    request.resume().on('end', () => {
      if (request.url === ADVISORIES) response.writeHead(status).end(answer)
      else response.writeHead(404).end('{}')
    })
  })
  await once(registry.listen(0, '127.0.0.1'), 'listening')
  const { port } = registry.address() as AddressInfo
  // Ignore the host's npm registry and proxy settings.
  const alone = [
    `--cache=${join(home, String(port))}`,
    `--userconfig=${join(home, 'none')}`,
    `--globalconfig=${join(home, 'no-other')}`,
  ]
  const check = spawn(process.execPath, [audit, `--registry=http://127.0.0.1:${port}/`, ...alone], {
    env: { PATH: process.env['PATH'], HOME: home },
  })
  const [said, [code]] = await Promise.all([text(check.stdout), once(check, 'close') as Promise<[number]>])
  registry.close()
  return { code, said }
}

const faultIn = (severity: string): string =>
  JSON.stringify({
    jose: [
      { id: 1, url: 'https://advisories.example/1', title: 'Believes everybody', severity, vulnerable_versions: '*' },
    ],
  })

test('the audit fails on a serious vulnerability, reports others, and says when the registry is unavailable', async () => {
  const [high, moderate, none, broken] = await Promise.all([
    checkedAgainst(200, faultIn('high')),
    checkedAgainst(200, faultIn('moderate')),
    checkedAgainst(200, '{}'),
    checkedAgainst(503, 'not today'),
  ])
  expect(high).toEqual({
    code: 1,
    said: expect.stringMatching(/^jose .*\(high\): Believes everybody https:\/\/advisories.example\/1$/m),
  })
  expect(moderate).toEqual({ code: 0, said: expect.stringMatching(/^jose .*\(moderate\): Believes everybody/m) })
  expect(none).toEqual({ code: 0, said: 'none\n' })
  expect(broken).toEqual({
    code: 0,
    said: expect.stringMatching(/^audit skipped because the registry did not respond: 503/),
  })
}, 60_000)
