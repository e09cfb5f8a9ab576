import { runTool, spawnTool } from '../run-tool.ts'
import { CONTAINER } from './pod-api.ts'
import type { Pod, PodApi } from './pod-api.ts'
import { PortForwards } from './port-forwards.ts'

export interface KubernetesScope {
  readonly namespace?: string | undefined
  readonly context?: string | undefined
}

/** Uses `kubectl`, which knows every authentication method of a kubeconfig. */
export async function kubectlApi(scope: KubernetesScope): Promise<PodApi> {
  // Both are fixed now, so that a switch of the context in another terminal cannot redirect the faults.
  const context = scope.context ?? (await runTool('kubectl', ['config', 'current-context'])).trim()
  const view = ['config', 'view', '--minify', `--context=${context}`, '--output=jsonpath={..namespace}']
  const namespace = scope.namespace ?? ((await runTool('kubectl', view)).trim() || 'default')
  const flags = [`--context=${context}`, `--namespace=${namespace}`]
  const kubectl = (verb: string, ...args: string[]): Promise<string> => runTool('kubectl', [verb, ...flags, ...args])
  return {
    namespace,
    context,
    forwards: new PortForwards((pod, port) =>
      spawnTool('kubectl', ['port-forward', ...flags, '--address=127.0.0.1', `pod/${pod}`, `:${port}`]),
    ),
    async list(selector) {
      const text = await kubectl('get', 'pods', `--selector=${selector}`, '--output=json')
      return (JSON.parse(text) as { items: Pod[] }).items
    },
    async delete(pod) {
      await kubectl('delete', 'pod', pod, '--wait=false')
    },
    async exec(pod, command) {
      await kubectl('exec', pod, `--container=${CONTAINER}`, '--', ...command)
    },
  }
}
