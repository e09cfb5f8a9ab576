/** The parts of the rendered chart objects that the checks read. */
import { installedModule } from './helm.ts'

export interface KubernetesObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly labels?: Readonly<Record<string, string>> }
}

export interface ConfigMap extends KubernetesObject {
  readonly data: Readonly<Record<string, string>>
}

/** Its values are in Base64. */
export type Secret = ConfigMap

export interface ServiceMonitor extends KubernetesObject {
  readonly spec: {
    readonly endpoints: readonly {
      readonly tlsConfig: { readonly serverName: string; readonly ca: { readonly secret: { readonly key: string } } }
      readonly basicAuth: Readonly<Record<'username' | 'password', { readonly key: string }>>
    }[]
  }
}

export interface StatefulSet extends KubernetesObject {
  readonly spec: {
    readonly template: {
      readonly spec: { readonly containers: readonly { readonly ports: readonly { readonly name: string }[] }[] }
    }
  }
}

export interface NetworkPolicy extends KubernetesObject {
  readonly spec: { readonly ingress: readonly { readonly ports: readonly { readonly port: string }[] }[] }
}

interface Yaml {
  parseAllDocuments(text: string, options: { readonly merge: boolean }): readonly { toJS(): KubernetesObject | null }[]
}

export async function objectsIn(text: string): Promise<readonly KubernetesObject[]> {
  const { parseAllDocuments } = await installedModule<Yaml>('yaml/dist/index.js')
  return parseAllDocuments(text, { merge: true })
    .map((document) => document.toJS())
    .filter((one) => one !== null)
}

export function objectOf<T extends KubernetesObject>(
  objects: readonly KubernetesObject[],
  kind: string,
  name: string,
): T {
  const found = objects.find((one) => one.kind === kind && one.metadata.name === name)
  if (found === undefined) throw new Error(`the chart has no ${kind}`)
  return found as T
}
