/** A real API server cannot be made to fail on cue, so these failures are scripted. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { testCaCertificate, testCertificates } from '@kavka/testkit'

test('a Job of the chart retries 429, 5xx and a broken connection', async () => {
  const statuses = [null, 429, 503, 404]
  const { key, certificate: cert } = testCertificates.node1
  const server = createServer({ key, cert }, (request, response) => {
    const status = statuses.shift()!
    if (status === null) request.socket.destroy()
    else response.writeHead(status, { 'retry-after': '0.01' }).end()
  }).listen(0, 'localhost')
  await once(server, 'listening')
  const account = mkdtempSync(join(tmpdir(), 'kavka-account-'))
  writeFileSync(join(account, 'ca.crt'), testCaCertificate)
  writeFileSync(join(account, 'token'), 'token')
  const { port } = server.address() as AddressInfo
  const env = { SERVICE_ACCOUNT: account, KUBERNETES_SERVICE_HOST: 'localhost', KUBERNETES_SERVICE_PORT: String(port) }
  try {
    const script = join(__dirname, '../../deploy/helm/kavka/files/scale.mjs')
    const { stdout } = await promisify(execFile)(process.execPath, [script, 'before'], { env })
    expect([statuses, stdout]).toEqual([[], expect.stringContaining('The cluster is not installed yet.')])
  } finally {
    server.close()
    rmSync(account, { recursive: true })
  }
})
