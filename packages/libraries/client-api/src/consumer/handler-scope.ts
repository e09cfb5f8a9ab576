/** Tells whether a call comes from a running handler. Such a call must not wait for that handler. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Emitter } from '../base/emitter.ts'

export interface HandlerScope {
  /** Identifies the consumer. */
  readonly emitter: Emitter
  isFinished: boolean
  /** Commits the records that are handled already. Never rejects. */
  readonly commitHandled: () => Promise<void>
}

export const handlerScopes = new AsyncLocalStorage<HandlerScope>()

export function runningHandlerOf(emitter: Emitter): HandlerScope | null {
  const scope = handlerScopes.getStore()
  return scope?.emitter === emitter && !scope.isFinished ? scope : null
}
