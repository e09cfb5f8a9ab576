/** A receipt names one delivery of a record, and the node and session that hold its lock. It is not a credential. */
export interface Receipt {
  readonly nodeId: number
  readonly sessionId: string
  /** Numbers the session's deliveries, so that a receipt never matches a later delivery of the same record. */
  readonly delivery: number
}

export function receiptText({ nodeId, sessionId, delivery }: Receipt): string {
  return `${nodeId}.${sessionId}.${delivery}`
}

export function parseReceipt(text: string): Receipt | null {
  const [, nodeId, sessionId, delivery] = /^(\d{1,10})\.([\w-]{36})\.(\d{1,15})$/.exec(text) ?? []
  return sessionId === undefined ? null : { nodeId: Number(nodeId), sessionId, delivery: Number(delivery) }
}
