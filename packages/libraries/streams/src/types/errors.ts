import type { RecordMetadata } from './record.ts'

/** A failure of the application itself. It stops processing and never sends a record to the dead-letter topic. */
export class StreamsError extends Error {
  override name = 'StreamsError'
}

export class TopologyError extends StreamsError {
  override name = 'TopologyError'
}

/** A store cannot be queried on this instance at the moment. The application keeps running. */
export class InvalidStateStoreError extends StreamsError {
  override name = 'InvalidStateStoreError'
}

/** A record could not be decoded or processed. `cause` is the original exception. */
export class ProcessingError extends StreamsError implements RecordMetadata {
  override name = 'ProcessingError'
  readonly topic: string
  readonly partition: number
  readonly offset: number

  constructor(message: string, record: RecordMetadata, cause: unknown) {
    super(message, { cause })
    this.topic = record.topic
    this.partition = record.partition
    this.offset = record.offset
  }
}
