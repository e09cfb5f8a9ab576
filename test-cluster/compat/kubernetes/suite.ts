import type { CompatCheck, CompatSuite } from '../check.ts'
import { pythonWith } from '../python-environment.ts'
import { Kubernetes } from './kubernetes.ts'
import {
  installAndUninstall,
  lostVolume,
  mistypedSetting,
  rollingRestart,
  withoutMajority,
} from './lifecycle-checks.ts'
import { IMAGE_TAG, Release } from './release.ts'
import {
  changeProcesses,
  changeVoters,
  growAndShrink,
  scaleExternal,
  scaleSecured,
  timeOut,
  upgradeLatestRelease,
} from './scaling-checks.ts'
import { followSecurityGuide, secureRunningRelease } from './security-checks.ts'
import { installTools } from './tools.ts'

let kubernetes: Kubernetes | null = null

/** Runs the chart as real pods. `--check NAME` selects checks by the name before the colon. */
export const kubernetesSuite: CompatSuite = {
  name: 'Kubernetes',
  pace: 'long',
  hasOwnClusters: true,
  install: async () => {
    installTools()
    pythonWith('confluent-kafka')
    kubernetes = new Kubernetes()
    await kubernetes.ready()
    await kubernetes.importDockerfileImage(`kavka:${IMAGE_TAG}`)
  },
  dispose: async () => await kubernetes?.stop(),
  checks: [
    check('install', 'the chart installs, passes helm test and uninstalls', 3, installAndUninstall),
    check('guide', "the manual's commands end in a secured cluster", 3, followSecurityGuide),
    check('transition', 'security.transition secures a running cluster', 3, secureRunningRelease),
    check('restart', 'a rolling restart stalls no write for more than 2 s', 3, rollingRestart),
    check('mistake', 'a mistyped setting fails the upgrade and changes no pod', 3, mistypedSetting),
    check('volume', 'a pod replaces its lost volume', 4, lostVolume),
    check('majority', 'a pod without a controller majority waits, unready', 3, withoutMajority),
    check('nodes', '3, 5, 3, 4 and 3 nodes lose no record', 5, growAndShrink),
    check('timeout', 'the Job names the Pending pod', 3, timeOut),
    check('voters', '1, 3, 5 and 3 controllers survive lost volumes', 7, changeVoters),
    check('processes', '1, 2 and 1 processes per pod lose no record', 3, changeProcesses),
    check('secured', 'a cluster with SASL scales with testClientConfig', 3, scaleSecured),
    check('external', 'a cluster with TLS, ACLs and external listeners scales', 3, scaleExternal),
    check('upgrade', 'the latest release upgrades and rolls back', 3, upgradeLatestRelease),
  ],
}

function check(name: string, title: string, volumes: number, body: (release: Release) => Promise<void>): CompatCheck {
  async function run(): Promise<void> {
    const release = new Release(kubernetes!, name)
    await release.createNamespace()
    try {
      await release.addVolumes(volumes)
      await body(release)
    } catch (error) {
      console.log(await release.describe())
      throw error
    } finally {
      await release.kubectl('delete', 'namespace', name)
    }
  }
  return { name: `${name}: ${title}`, run }
}
