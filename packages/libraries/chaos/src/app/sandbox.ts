/** The port through which an application test controls its cluster. `kavka/testing` implements it. */

/** A client's request that has reached a broker and has not been executed yet. */
export interface BrokerCall {
  readonly apiKey: number
  readonly nodeId: number
  readonly clientId: string
  /** The name of the client library. Null if it sent none in ApiVersions. */
  readonly softwareName: string | null
  readonly request: unknown
  /** Newer API versions identify topics by ID. */
  topicNameOf(topicId: string): string | null
  /** Resolves with the response body, or null if there is none. Never resolves if the broker dies first. */
  execute(): Promise<object | null>
}

/** `respond` requires that the call was executed. `close` closes the connection without a response. */
export type Disposition = 'respond' | 'close'
export type Interceptor = (call: BrokerCall) => Promise<Disposition>

export interface SandboxRecord {
  readonly partition: number
  readonly offset: number
  readonly headers: Readonly<Record<string, string>>
  keyBytes(): Uint8Array | null
  valueBytes(): Uint8Array | null
}

export interface SandboxGroup {
  readonly state: string
  readonly members: readonly unknown[]
  readonly offsets: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[]
  readonly lag: number
}

export interface SandboxNode {
  kill(): Promise<void>
  stop(): Promise<void>
  start(): Promise<void>
  pause(): void
  resume(): void
  isolate(): void
  rejoin(): void
}

export interface Sandbox {
  readonly bootstrap: readonly string[]
  /** The clock of group sessions and transactions. */
  readonly clock: { advance(duration: { milliseconds: number }): Promise<void> }
  node(id: number): SandboxNode
  /** Resolves when the node leads no partition. Skips the broker session timeout of an isolated node. */
  failedOver(id: number): Promise<void>
  /** Rejects the matching requests without executing them, until the fault is cancelled. */
  answer(
    api: 'Produce',
    fault: { error: 'TOPIC_AUTHORIZATION_FAILED'; topic: string; times: number },
  ): { cancel(): void }
  createTopic(name: string, options: { partitions: number }): Promise<void>
  /** Moves the start of each empty partition to its offset, as if retention had deleted earlier records. */
  startLogsAt(topic: string, offsets: readonly number[]): Promise<void>
  produce(
    topic: string,
    ...records: { key: string; value: string; partition: number; timestamp: number }[]
  ): Promise<void>
  /** Omits open and aborted transactions. */
  records(topic: string): Promise<readonly SandboxRecord[]>
  group(id: string): Promise<SandboxGroup>
  stop(): Promise<void>
}

export interface SandboxOptions {
  /** The first of three consecutive ports. Null selects free ports. */
  readonly port: number | null
  readonly partitions: number
  readonly interceptor: Interceptor
}
