import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseProperties } from '@kavka/kernel'
import { same } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import type { ConfigMap, KubernetesObject, NetworkPolicy, StatefulSet } from './chart-objects.ts'
import { objectOf, objectsIn } from './chart-objects.ts'
import { checkExternalListener, checkSecretSettings } from './exposure-checks.ts'
import { chart, helm, installHelm, installedModule, template } from './helm.ts'
import { checkLabels, checkParentChart, checkUserIds } from './neighbor-checks.ts'
import { checkSecuredNodes, checkSecuredUpgrades, SECURED } from './secured-checks.ts'

const testdata = fileURLToPath(new URL('testdata', import.meta.url))

/** Enables every optional feature. */
const everything = ['--values', join(testdata, 'everything-values.yaml')]
const APPLY = '--set=apply.configMap=shop'
/** Excludes dashboards and alerts, which the chart copies verbatim. */
const withoutCopies = ['--set', 'metrics.alerts.enabled=false,metrics.dashboards.enabled=false']

/** Invalid values, each with a word that the error must contain. */
const WRONG_VALUES = [
  ['nodes=three', 'nodes'],
  ['storage.sice=1Gi', 'sice'],
  ['controllers=5', 'controllers'],
  ['config.listeners=SSL://:9092', 'config.listeners'],
  ['config.node\\.id=1', 'config.node.id'],
  ['config.broker\\.rack=a', 'rack.enabled'],
  ['config.kavka\\.http\\.port=80', 'port 8080'],
  ['processes=auto', 'processes'],
  ['config.kavka\\.processes=2', 'the value processes'],
  ['env[0].name=KAFKA_KAVKA_PROCESSES,env[0].value=auto', 'the value processes'],
  [
    'processes=2,external.enabled=true,external.allowAnonymous=true,external.addresses={a:1,b:2,c:3},external.nodePorts={30000,30001,30010}',
    'nodes 0 and 2 both need port 30010',
  ],
  ['bucket.url=s3://id:key@logs', 'url'],
  ['config.kavka\\.bucket\\.secret\\.access\\.key=a', 'bucket.existingSecret'],
  ['restProxy.enabled=true', 'restProxy.allowAnonymous'],
  ['console.enabled=true', 'console.allowAnonymous'],
  ['schemaRegistry.enabled=true', 'schemaRegistry.allowAnonymous'],
]

/** Validates the chart with Helm and the Kubernetes schemas. ../kubernetes runs it. */
export const helmSuite: CompatSuite = {
  name: 'Helm',
  pace: 'long',
  hasOwnClusters: true,
  install: () => Promise.resolve(installHelm()),
  checks: [
    { name: 'lint finds nothing', run: () => each([[], everything, [SECURED]], lint) },
    {
      name: 'the chart renders as recorded (REWRITE=1 records)',
      run: () => each([['default'], ['everything', ...everything, ...withoutCopies]], compare),
    },
    {
      name: 'every object is valid',
      run: () =>
        each([[], everything, [...everything, SECURED, APPLY], ['--set=scaling.enabled=false', APPLY]], validate),
    },
    { name: 'invalid values are rejected with an error that names them', run: () => each(WRONG_VALUES, refuse) },
    { name: 'no secret setting reaches a ConfigMap', run: () => Promise.resolve(checkSecretSettings()) },
    { name: 'an external listener needs authentication', run: () => Promise.resolve(checkExternalListener()) },
    { name: 'an upgrade keeps the credentials, and never opens a secured release', run: checkSecuredUpgrades },
    { name: 'nodes with the secured settings admit only their users and the scraper', run: checkSecuredNodes },
    { name: 'values with line breaks survive the properties file', run: checkMultiLineValues },
    { name: 'the NetworkPolicy lists every port of the nodes', run: checkPolicy },
    { name: 'every label is valid with the versions of Flux', run: () => checkLabels(everything) },
    { name: 'a parent chart can use a condition and an alias', run: () => Promise.resolve(checkParentChart()) },
    { name: 'no pod has a fixed user ID on OpenShift', run: () => Promise.resolve(checkUserIds(everything)) },
  ],
}

async function each<T>(cases: readonly T[], check: (one: T) => void | Promise<void>): Promise<void> {
  for (const one of cases) await check(one)
}

function lint(values: readonly string[]): void {
  const { ok, text } = helm('lint', '--strict', chart, ...values)
  if (!ok || /\[(WARNING|ERROR)\]/.test(text)) throw new Error(text)
}

function render(values: readonly string[]): string {
  const { ok, text } = template('shop', '--namespace', 'streams', ...values)
  if (!ok) throw new Error(text)
  return text
}

function compare([name, ...values]: readonly string[]): void {
  const file = join(testdata, `${name}.yaml`)
  const rendered = render(values)
  if (process.env['REWRITE'] === '1') writeFileSync(file, rendered)
  same(rendered.split('\n'), readFileSync(file, 'utf8').split('\n'), file)
}

async function validate(values: readonly string[]): Promise<void> {
  for (const object of await objectsIn(render(values))) {
    const Model = await modelOf(object)
    new Model(object).validate()
  }
}

async function checkMultiLineValues(): Promise<void> {
  const { data } = objectOf<ConfigMap>(await objectsIn(render(everything)), 'ConfigMap', 'shop-kavka')
  const properties = parseProperties(data['server.properties']!)
  same(
    ['ssl.truststore.certificates', 'sasl.jaas.config'].map((key) => properties.get(key)),
    [
      '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----',
      'PlainLoginModule required user_ada="${env:ADA_PASSWORD}";',
    ],
    'a PEM value, and a value with a continuation line',
  )
}

async function checkPolicy(): Promise<void> {
  const objects = await objectsIn(render(everything))
  const { ports } = objectOf<StatefulSet>(objects, 'StatefulSet', 'shop-kavka').spec.template.spec.containers[0]!
  const { ingress } = objectOf<NetworkPolicy>(objects, 'NetworkPolicy', 'shop-kavka').spec
  const listed = ingress.flatMap((rule) => rule.ports.map(({ port }) => port))
  same(listed.toSorted(), ports.map(({ name }) => name).toSorted(), 'ports')
}

type Model = new (object: KubernetesObject) => { validate(): void }

/** Loads the model class for an object, for example `StatefulSet` from the directory `apps/v1`. */
async function modelOf({ apiVersion, kind }: KubernetesObject): Promise<Model> {
  const home = apiVersion.startsWith('monitoring.coreos.com')
    ? '@kubernetes-models/prometheus-operator'
    : 'kubernetes-models'
  const model = (await installedModule<Readonly<Record<string, Model>>>(`${home}/${apiVersion}/index.js`))[kind]
  if (model === undefined) throw new Error(`${apiVersion} has no ${kind}`)
  return model
}

function refuse([setting, word]: readonly string[]): void {
  const { ok, text } = template('shop', '--set', setting!)
  same([ok, text.includes(word!)], [false, true], `${setting} is refused: ${text}`)
}
