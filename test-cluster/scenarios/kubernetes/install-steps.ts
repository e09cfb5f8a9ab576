/** Mistakes in a first installation. */
import { same } from '../../compat/check.ts'
import type { Secret, ServiceMonitor } from '../../compat/helm/chart-objects.ts'
import { exampleValues, secure } from '../../compat/kubernetes/manual-examples.ts'
import { IMAGE_TAG, NAME } from '../../compat/kubernetes/release.ts'
import type { Release } from '../../compat/kubernetes/release.ts'
import { eventually } from '../../support/process/eventually.ts'

export async function repairSetting(release: Release): Promise<void> {
  await release.startInstall([exampleValues(release, 'Configure the nodes'), 'config.log\\.retention\\.hours=3d'])
  await allPodsShow(release, /Error|CrashLoopBackOff/g)
  await release.upgrade('config.log\\.retention\\.hours=72')
  await release.kavka('cluster', 'health', '--wait')
  // Without the state, pods with empty volumes could create a second cluster.
  await release.kubectl('get', 'configmap', `${NAME}-state`)
}

export async function repairImage(release: Release): Promise<void> {
  await release.kubernetes.create(...['ServiceMonitor', 'PrometheusRule'].map(operatorResource))
  const values = [await secure(release), exampleValues(release, 'Enable monitoring')]
  await release.startInstall([...values, 'image.tag=typo', 'image.pullPolicy=Never'])
  await allPodsShow(release, /ErrImage/g)
  await release.upgrade(`image.tag=${IMAGE_TAG}`)
  await release.helm('test', 'kafka')
  const endpoint = await release.kubectl('get', 'servicemonitor', NAME, '--output=jsonpath={.spec.endpoints[0]}')
  const { tlsConfig, basicAuth } = JSON.parse(endpoint) as ServiceMonitor['spec']['endpoints'][number]
  const { data } = JSON.parse(await release.kubectl('get', 'secret', 'kafka-security', '--output=json')) as Secret
  const user = [basicAuth.username, basicAuth.password].map(({ key }) => atob(data[key]!)).join(':')
  const options = `-fsS --user '${user}' --cacert <(echo '${atob(data[tlsConfig.ca.secret.key]!)}')`
  for (const { status } of await release.pods()) {
    const target = `--connect-to ::${status.podIP}: https://${tlsConfig.serverName}:8080/metrics`
    const metrics = await release.shell(`curl --noproxy '*' ${options} ${target}`)
    same(metrics.includes('# TYPE'), true, 'a scrape with the settings of the ServiceMonitor returns metrics')
  }
}

async function allPodsShow(release: Release, status: RegExp): Promise<void> {
  const table = (): Promise<string> => release.kubectl('get', 'pods', '--selector=app.kubernetes.io/name=kavka')
  await eventually(async () => (await table()).match(status)?.length === 3, {
    what: `three pods show ${status.source}`,
    withinMs: 120_000,
    everyMs: 1_000,
  })
}

/** Lets Kubernetes store an object of the Prometheus Operator. `npm run compat -- helm` checks its schema. */
function operatorResource(kind: string): object {
  const [plural, group] = [`${kind.toLowerCase()}s`, 'monitoring.coreos.com']
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  const versions = [{ name: 'v1', served: true, storage: true, schema }]
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
  }
}
