/** Tasks on a running release. */
import { same } from '../../compat/check.ts'
import { chart } from '../../compat/helm/helm.ts'
import { example } from '../../compat/kubernetes/manual-examples.ts'
import { KAVKA_ON_LAPTOP, NAME } from '../../compat/kubernetes/release.ts'
import type { Release } from '../../compat/kubernetes/release.ts'
import { expectWords } from './expect-words.ts'
import { storeRecords } from './stored-records.ts'

const OTHER_CHANGE = 'config.log\\.retention\\.hours=1'

/** Local volumes have no size, so this step ends where a storage driver would enlarge the disks. */
export async function enlargeVolumes(release: Release): Promise<void> {
  const field = (kind: string, path: string): Promise<string> =>
    release.kubectl('get', kind, `--output=jsonpath={${path}}`)
  const snapshot = async (): Promise<unknown> => [await release.podIds(), await field(`configmap/${NAME}`, '.data')]
  const [before, revision] = [await snapshot(), await release.revision()]
  expectWords(await release.failedUpgrade(['storage.size=1Gi']), 'storage.size cannot shrink')
  expectWords(await release.failedUpgrade(['storage.className=other']), 'storage.className cannot change')
  const refusal = await release.failedUpgrade(['storage.size=1.5Ti', OTHER_CHANGE])
  const [patch, orphan, upgrade] = refusal.match(/^ +(kubectl|helm) .*/gm) ?? []
  if (upgrade === undefined) throw new Error(`Helm has printed no procedure: ${refusal}`)
  await release.shell(`${patch} ${orphan} true`)
  expectWords(await release.failedUpgrade(['storage.size=1.5Ti', OTHER_CHANGE]), 'Only storage can change')
  await release.shell(upgrade.replace('CHART', chart))
  await release.rolledOut()
  same(await field('pvc', '..requests.storage'), '1536Gi 1536Gi 1536Gi', 'the sizes of the claims')
  same(await field('statefulset', '..requests.storage'), '1536Gi', 'the size of future claims')
  same(await field(`configmap/${NAME}-state`, '..ownerReferences[0].name'), NAME, 'the owner of the state')
  const deployed = await release.revision()
  const rejection = await release.rollBack(revision).then(String, String)
  expectWords(rejection, 'storage.size=1536Gi')
  expectWords(rejection, 'run helm rollback to the revision that helm history shows as deployed')
  await release.rollBack(deployed)
  await release.upgrade()
  same(await snapshot(), before, 'pods and their configuration')
}

export async function restartAllPods(release: Release): Promise<void> {
  const verifyRecords = await storeRecords(release)
  await release.replaceAllPods()
  await verifyRecords()
}

export async function enableConsole(release: Release): Promise<void> {
  const [upgrade, forward] = example('Enable the web console', 'sh').split('\n')
  await release.shell(`${upgrade},console.allowAnonymous=true`)
  expectWords(
    await withPortForward(release, forward!, "curl -fsSL -H 'Accept: text/html' http://localhost:8080/"),
    '<html',
  )
}

export async function doctorThroughPortForward(release: Release): Promise<void> {
  const doctor = `! ${KAVKA_ON_LAPTOP} doctor --brokers localhost:9092`
  const advice = await withPortForward(release, `kubectl port-forward service/${NAME} 9092`, doctor)
  expectWords(advice, 'external.addresses')
  same(advice.includes('advertised.listeners'), false, `the advice names a setting that the chart rejects: ${advice}`)
}

/** kubectl prints its first line when it listens. */
function withPortForward(release: Release, forward: string, command: string): Promise<string> {
  return release.shell(`exec 3< <(exec ${forward}); trap "kill $! || true" EXIT; read -r <&3\n${command}`)
}
