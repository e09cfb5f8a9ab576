/** Tells the record list to reload when a dialog has produced or deleted records. */
const listeners = new Set<() => void>()

export function announceRecordChange(): void {
  for (const listener of listeners) listener()
}

/** Returns the function that unsubscribes. */
export function onRecordChange(listener: () => void): () => void {
  listeners.add(listener)
  return () => void listeners.delete(listener)
}
