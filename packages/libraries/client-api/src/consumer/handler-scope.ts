/** Tells whether a call comes from a running handler. Such a call must not wait for that handler. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { OffsetToCommit } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { Emitter } from '../base/emitter.ts'
import { protocolError } from '../errors/translate-error.ts'

export interface HandlerScope {
  /** Identifies the consumer. */
  readonly emitter: Emitter
  isFinished: boolean
  readonly batch: {
    readonly isExpired: boolean
    noteTransaction(groupId: string, offsets: readonly OffsetToCommit[]): void
  }
  /** Commits the records that are handled already. Never rejects. */
  readonly commitHandled: () => Promise<void>
}

export const handlerScopes = new AsyncLocalStorage<HandlerScope>()

export function runningHandlerOf(emitter: Emitter): HandlerScope | null {
  const scope = handlerScopes.getStore()
  return scope?.emitter === emitter && !scope.isFinished ? scope : null
}

/** A handler that has missed its deadline must not move an offset, even if its consumer has joined the group again. */
export function throwIfHandlerExpired(): void {
  const scope = handlerScopes.getStore()
  if (scope?.isFinished === false && scope.batch.isExpired)
    throw protocolError(
      ErrorCode.UNKNOWN_MEMBER_ID,
      'The consumer left its group because a handler exceeded handlerTimeout',
    )
}
