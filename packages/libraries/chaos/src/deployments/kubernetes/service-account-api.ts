/** Calls the Kubernetes API from inside a pod, because Kavka's image has no `kubectl`. */
import { existsSync, readFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { WebSocket } from 'ws'
import { errorText } from '../../error-text.ts'
import { TOOL_MS_MAX } from '../run-tool.ts'
import { untilExecEnds } from './exec-stream.ts'
import { CONTAINER } from './pod-api.ts'
import type { Pod, PodApi } from './pod-api.ts'

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount'

/** As in `kubectl`, a kubeconfig takes precedence: a CI runner in one cluster can test another. */
export function usesServiceAccount(): boolean {
  const hasKubeconfig = Boolean(process.env['KUBECONFIG']) || hasDefaultKubeconfig()
  return !hasKubeconfig && process.env['KUBERNETES_SERVICE_HOST'] !== undefined
}

export function serviceAccountApi(namespace = accountFile('namespace')): PodApi {
  const pods = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`
  return {
    namespace,
    context: null,
    forwards: null,
    async list(selector) {
      const body = await call('GET', `${pods}?labelSelector=${encodeURIComponent(selector)}`)
      return (JSON.parse(await text(body)) as { items: Pod[] }).items
    },
    async delete(pod) {
      await text(await call('DELETE', `${pods}/${pod}`))
    },
    async exec(pod, command) {
      const words = command.map((word) => `command=${encodeURIComponent(word)}`).join('&')
      const path = `${pods}/${pod}/exec?container=${CONTAINER}&stderr=true&${words}`
      const { url, options, failure } = requestOf('GET', path)
      // The WebSocket client of Node.js takes no certificate authority.
      const socket = new WebSocket(url, 'v4.channel.k8s.io', options)
      socket.on('unexpected-response', (_, response) => {
        void reasonOf(response).then((reason) => socket.emit('error', reason))
      })
      await untilExecEnds(socket, pod, { signal: options.signal, failure })
    },
  }
}

function accountFile(name: string): string {
  if (existsSync(join(ACCOUNT, name))) return readFileSync(join(ACCOUNT, name), 'utf8').trim()
  throw new Error(
    "This pod has no service account token. Run the test from your own computer, or as the chart's chaos job",
  )
}

function requestOf(method: string, path: string) {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = process.env
  // The kubelet rotates the token.
  const headers = { authorization: `Bearer ${accountFile('token')}` }
  const signal = AbortSignal.timeout(TOOL_MS_MAX)
  return {
    url: `https://${host.includes(':') ? `[${host}]` : host}:${port}${path}`,
    options: { method, headers, signal, ca: accountFile('ca.crt'), agent: false },
    failure: (reason: unknown): Error => {
      const why = signal.aborted ? 'timed out' : errorText(reason)
      return new Error(`The Kubernetes request ${method} ${path.split('?')[0]} failed: ${why}`)
    },
  }
}

function call(method: string, path: string): Promise<IncomingMessage> {
  const { url, options, failure } = requestOf(method, path)
  return new Promise((resolve, reject) => {
    const fail = (reason: unknown): void => reject(failure(reason))
    request(url, options)
      .on('error', fail)
      .on('response', (response) =>
        response.statusCode! < 300 ? resolve(response) : void reasonOf(response).then(fail),
      )
      .end()
  })
}

async function reasonOf(response: IncomingMessage): Promise<string> {
  try {
    return (JSON.parse(await text(response)) as { message: string }).message
  } catch {
    return `HTTP status ${response.statusCode}`
  }
}

function hasDefaultKubeconfig(): boolean {
  try {
    return existsSync(join(homedir(), '.kube', 'config'))
  } catch {
    // The user has no home directory.
    return false
  }
}
