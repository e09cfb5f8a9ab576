/** The value `security.enabled`, with the generated Secrets. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { same } from '../check.ts'
import type { Secret } from '../helm/chart-objects.ts'
import { example } from './manual-examples.ts'
import { NAME } from './release.ts'
import type { Release } from './release.ts'
import { underLoad } from './under-load.ts'

const SHOP_PASSWORD = 'password-of-shop'
const ADMIN = ['--command-config', '/etc/kavka/security/admin.properties']

export async function followSecurityGuide(release: Release): Promise<void> {
  await release.install(['security.enabled=true'])
  await release.helm('test', 'kafka')
  const directory = release.kubernetes.directory()
  await release.shell(`{\n${example('Secure the cluster', 'sh')}\n} <<<${SHOP_PASSWORD}`, directory)
  const inPod = (...args: string[]): Promise<string> =>
    release.kubectl('exec', `${NAME}-1`, '--container=kavka', '--', 'kavka', ...args, ...ADMIN)
  await inPod('topic', 'create', 'orders', '--partitions', '1')
  useCredentials(release, directory, 'shop', SHOP_PASSWORD)
  await release.kavka('produce', 'orders', 'first')
  const denied = await release.kavka('consume', 'orders', '--end').catch(String)
  same(denied.includes('TOPIC_AUTHORIZATION_FAILED'), true, `a producer may not consume: ${denied}`)
  await expectSecured(release, directory)

  // Kubernetes applies fsGroup to the volumes again, and the nodes must accept their files.
  await release.replaceAllPods()
  await inPod('cluster', 'health', '--wait')
  same(await inPod('consume', 'orders', '--end', '--format', '%v'), 'first\n', 'the records after a restart')
}

/** An unsecured client writes during the first upgrade, and a secured client during the second. */
export async function secureRunningRelease(release: Release): Promise<void> {
  await release.install()
  await underLoad(release, 'start of the transition', () =>
    release.upgrade('security.enabled=true,security.transition=true'),
  )
  const directory = release.kubernetes.directory()
  const secret = await generatedSecret(release)
  const password = /password="(.+)"/.exec(secret('admin.properties'))![1]!
  writeFileSync(join(directory, 'authority.pem'), secret('authority.pem'))
  useCredentials(release, directory, 'admin', password)
  await underLoad(release, 'end of the transition', () => release.upgrade('security.transition=false'), {
    'security.protocol': 'SASL_SSL',
    'ssl.ca.pem': secret('authority.pem'),
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.username': 'admin',
    'sasl.password': password,
  })
  await expectSecured(release, directory)
}

/** `directory` contains authority.pem. */
async function expectSecured(release: Release, directory: string): Promise<void> {
  release.clientOptions = []
  const isAccepted = await release.kavka('topic', 'list').then(
    () => true,
    () => false,
  )
  same(isAccepted, false, 'an unauthenticated client is accepted')
  const secret = await generatedSecret(release)
  const scraper = `--user '${secret('metrics-username')}:${secret('metrics-password')}'`
  const curl = "curl --silent --noproxy '*' --cacert authority.pem --output /dev/null --write-out '%{http_code}'"
  for (const { status } of await release.pods()) {
    const scrape = (options: string): Promise<string> =>
      release.shell(`${curl} ${options} --connect-to ::${status.podIP}: https://${NAME}:8080/metrics`, directory)
    same([await scrape(''), await scrape(scraper)], ['401', '200'], 'a scrape without and with the credential')
  }
}

async function generatedSecret(release: Release): Promise<(key: string) => string> {
  const { data } = JSON.parse(await release.kubectl('get', 'secret', `${NAME}-security`, '--output=json')) as Secret
  return (key) => atob(data[key]!)
}

function useCredentials(release: Release, directory: string, user: string, password: string): void {
  const file = join(directory, 'client.properties')
  writeFileSync(
    file,
    `security.protocol=SASL_SSL
ssl.truststore.location=${join(directory, 'authority.pem')}
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=ScramLoginModule required username="${user}" password="${password}";
`,
  )
  release.clientOptions = ['--command-config', file]
}
