/** The subset of the Node.js `Socket` that a connection needs. Simulations provide their own implementation. */
export interface ConnectionSocket {
  on(event: 'data', listener: (chunk: Buffer) => void): unknown
  on(event: 'error', listener: (error: Error) => void): unknown
  on(event: 'close', listener: () => void): unknown
  once(event: 'connect', listener: () => void): unknown
  cork?(): void
  uncork?(): void
  resume?(): unknown
  write(bytes: Buffer, written?: (error?: Error | null) => void): unknown
  destroy(): unknown
}
