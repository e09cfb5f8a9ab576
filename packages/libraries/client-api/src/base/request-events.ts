/** Emits the `network.request` and `network.request_timeout` events of one connection. */
import type { RequestObserver, SentRequest } from '@kavka/client'
import { ApiKey } from '@kavka/protocol'
import { systemScheduler } from '@kavka/kernel'
import type { Emitter } from './emitter.ts'

/** A connection writes each request at once, so `pendingDuration` is 0 and there is no request queue to report. */
export function requestEvents(
  emitter: Emitter,
  connection: { readonly broker: string; readonly clientId: string },
): (request: SentRequest) => RequestObserver | null {
  const completed = `${emitter.owner}.network.request`
  const timedOut = `${completed}_timeout`
  return ({ name, apiVersion, correlationId }) => {
    if (!emitter.has(completed) && !emitter.has(timedOut)) return null
    const sentAt = systemScheduler.wallMs()
    const times = { createdAt: sentAt, sentAt, pendingDuration: 0 }
    const request = { ...connection, correlationId, ...times, apiName: name, apiKey: ApiKey[name], apiVersion }
    return {
      onResponse: (size) => emitter.emit(completed, { ...request, size, duration: systemScheduler.wallMs() - sentAt }),
      onTimeout: () => emitter.emit(timedOut, request),
    }
  }
}
