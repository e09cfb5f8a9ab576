/** Applies files to a cluster that this process has just started. */
import { setTimeout as delay } from 'node:timers/promises'
import { KafkaClient, readPropertiesFile } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { applyChange } from '@kavka/operations'
import { commandRefusalText, planText } from '../output/plan-text.ts'
import { endpointsOf } from '../registry/registry-access.ts'
import { RegistryClient } from '../registry/registry-client.ts'
import { asUsageError } from '../session/failures.ts'
import { UsageError } from '../usage-error.ts'
import { applyFilesChange } from './apply-change.ts'
import { loadDeclaration } from './file/load.ts'

export interface StartedCluster {
  readonly brokers: string
  readonly registryUrl: string | null
  /** A file with client properties. */
  readonly commandConfig?: string | null | undefined
  readonly allowUnsecured: boolean
  readonly onlyAdds?: boolean
  /** How long to retry while other nodes may be starting, or applying the same files. */
  readonly retryMs?: number
  readonly signal?: AbortSignal
}

const RETRY_BACKOFF_MS = 2_000
const NO_OPTIONS = 'A start does not take that option. Run `kavka apply` with it.'

/** Throws at once for an invalid file. The returned function resolves with the text of the applied plan. */
export function prepareApply(paths: readonly string[]): (cluster: StartedCluster) => Promise<string> {
  const declaration = loadDeclaration(paths)
  const attempt = async (cluster: StartedCluster) => {
    const { brokers, registryUrl, commandConfig, allowUnsecured, onlyAdds, signal } = cluster
    const given: ClientProperties = commandConfig ? readPropertiesFile(commandConfig) : {}
    const properties = { 'client.id': 'kavka-apply', 'bootstrap.servers': brokers, ...given }
    const registry = async (): Promise<RegistryClient> => {
      const url = given['schema.registry.url'] ?? registryUrl
      if (url === null) throw new UsageError('kavka: the files declare schemas: set kavka.schema.registry.enable=true')
      return new RegistryClient(await endpointsOf(String(url), properties))
    }
    const client = new KafkaClient(properties, { prefersBootstrap: true })
    const close = (): void => client.close()
    signal?.addEventListener('abort', close)
    try {
      return await applyChange(client, applyFilesChange, { declaration, registry, allowUnsecured, onlyAdds })
    } finally {
      signal?.removeEventListener('abort', close)
      close()
    }
  }
  return async (cluster) => {
    const deadlineMs = performance.now() + (cluster.retryMs ?? 0)
    for (;;) {
      const outcome = await attempt(cluster).catch((error: unknown) => asUsageError(error) as Error)
      if (!(outcome instanceof Error) && outcome.kind === 'applied') return planText(outcome.plan)
      const refusals = outcome instanceof Error ? [] : outcome.plan.refusals
      const mayPass = refusals.every(
        ({ code }) => code === 'INVALID_REPLICATION_FACTOR' || code === 'TOPIC_ALREADY_EXISTS',
      )
      if (!mayPass || performance.now() >= deadlineMs || cluster.signal?.aborted === true) {
        if (outcome instanceof Error) throw outcome
        const hasOption = refusals.some(({ allowedBy }) => allowedBy !== undefined)
        const lines = [...refusals.map(commandRefusalText), ...(hasOption ? [NO_OPTIONS] : [])]
        throw new UsageError(lines.map((line) => `kavka: ${line}`).join('\n'))
      }
      await delay(RETRY_BACKOFF_MS, undefined, { ref: false })
    }
  }
}
