import { HelmRelease } from './helm-release.ts'
import type { ContainerStatus, Pod, PodApi } from './pod-api.ts'
import { PodControl } from './pod-control.ts'

const OPTIONS = { sendsSignals: true, isReachable: false }

function pod(container: Partial<ContainerStatus> = {}, metadata: Partial<Pod['metadata']> = {}, ready = 'True'): Pod {
  return {
    metadata: { name: 'kafka-0', uid: 'first', ...metadata },
    spec: { shareProcessNamespace: true, terminationGracePeriodSeconds: 1, containers: [] },
    status: {
      conditions: [{ type: 'Ready', status: ready }],
      containerStatuses: [{ name: 'kavka', containerID: 'current', state: { running: {} }, ...container }],
    },
  }
}

function backingOff(exitCode: number, containerID = 'current'): Pod {
  return pod({
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { exitCode, containerID } },
  })
}

/** Each list request returns the next of `lists`. */
function apiOf(...lists: Pod[][]) {
  const calls = { list: jest.fn(async () => lists.shift()!), delete: jest.fn(async () => {}), exec: async () => {} }
  return { namespace: 'test', context: null, forwards: null, ...calls } satisfies PodApi
}

test.each([
  ['fails its probe', [pod({}, {}, 'False')]],
  ['is terminating', [pod({}, { deletionTimestamp: 'now' })]],
  ['is missing', []],
])('a pod that %s is not ready', async (_, pods) => {
  const release = await HelmRelease.find('kafka', OPTIONS, apiOf([pod()], pods))
  expect(await release.notReady()).toEqual(['pod kafka-0 is not ready'])
})

test('rejects an unknown release, and pods whose broker ignores signals', async () => {
  const old = { ...pod(), spec: { ...pod().spec, shareProcessNamespace: false } }
  await expect(HelmRelease.find('kafka', OPTIONS, apiOf([]))).rejects.toThrow('release kafka in namespace test')
  await expect(HelmRelease.find('kafka', OPTIONS, apiOf([old]))).rejects.toThrow('lacks shareProcessNamespace')
  await HelmRelease.find('kafka', { ...OPTIONS, sendsSignals: false }, apiOf([old]))
})

test('the exit of an earlier container does not confirm a kill', async () => {
  const api = apiOf([pod()], [backingOff(137, 'earlier')], [backingOff(137)])
  await new PodControl(api, 'kafka-0').run('kill')
  expect(api.list).toHaveBeenCalledTimes(3)
})

test('replaces a pod that backs off after a kill, but reports a broker that crashes', async () => {
  const api = apiOf([backingOff(137)], [], [pod({}, { uid: 'second' })], [backingOff(1)])
  const control = new PodControl(api, 'kafka-0')
  await control.run('start')
  await expect(control.run('start')).rejects.toThrow('CrashLoopBackOff')
  expect(api.delete).toHaveBeenCalledTimes(1)
})
