import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseEnvironmentFile, servicePathsOf } from './service-paths.ts'
import { textOfUnit } from './service-unit.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-service-'))
const propertiesFile = join(directory, 'server.properties')
afterAll(() => rmSync(directory, { recursive: true }))

function unitLines(properties: string, variables = ''): string[] {
  writeFileSync(propertiesFile, `log.dirs=/srv/a\n${properties}\n`)
  const paths = servicePathsOf(propertiesFile, parseEnvironmentFile(variables))
  const programs = { nodeProgram: '/opt/node', kavkaProgram: '/opt/kavka' }
  return textOfUnit({ name: 'kavka', user: 'kavka', propertiesFile, ...programs, ...paths }).split('\n')
}

test.each([
  ['metadata.log.dir=/srv/m', '', 'ReadWritePaths=-/srv/a -/srv/m'],
  ['kavka.bucket.url=file:///mnt/b', '', 'ReadWritePaths=-/srv/a -/mnt/b'],
  ['', 'KAFKA_LOG_DIRS="/d1,/d2"', 'ReadWritePaths=-/d1 -/d2'],
  ['kavka.bucket.url=/mnt/b-1/', '', String.raw`After=srv.mount srv-a.mount mnt.mount mnt-b\x2d1.mount`],
  ['ssl.truststore.location=/etc/ca.pem', '', 'ProtectHome=yes'],
  ['listener.name.plaintext.ssl.truststore.location=/home/ada/ca.pem', '', 'ProtectHome=read-only'],
  ['sasl.oauthbearer.jwks.endpoint.url=file:///home/ada/keys', '', 'ProtectHome=read-only'],
  ['', 'AWS_SHARED_CREDENTIALS_FILE=/home/ada/keys', 'ProtectHome=read-only'],
])('the unit for %s%s has %s', (properties, variables, line) => {
  expect(unitLines(properties, variables)).toContain(line)
})

test('the unit admits a link into a home directory', () => {
  symlinkSync('/home', join(directory, 'link'))
  expect(unitLines(`ssl.truststore.location=${directory}/link`)).toContain('ProtectHome=read-only')
})

test('finds the files of config providers', () => {
  writeFileSync(join(directory, 'count'), '3')
  const provider = 'config.providers.d.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider'
  unitLines(`config.providers=d\n${provider}\nnum.partitions=\${d:${directory}:count}`)
  expect(servicePathsOf(propertiesFile, {}).readFiles).toEqual([join(directory, 'count')])
})

test('rejects a bucket in a temporary directory', () => {
  expect(() => unitLines('kavka.bucket.url=/tmp/b')).toThrow('kavka.bucket.url contains /tmp/b, which is cleared')
})

test('parses an environment file as systemd does', () => {
  const text = `# A=0\nB=a#b c="d"; \nC='1\nX=2'\nD="a\\"b\\n"\nE=a,\\\nb\n`
  expect(parseEnvironmentFile(text)).toEqual({ B: 'a#b c="d";', C: '1\nX=2', D: 'a"b\\n', E: 'a,b' })
})
