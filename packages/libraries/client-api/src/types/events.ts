/** The instrumentation events that all clients emit. */

export type ValueOf<T> = T[keyof T]

export interface InstrumentationEvent<Payload> {
  /** A number at run time. As in kafkajs, it is declared as a string. */
  id: string
  type: string
  timestamp: number
  payload: Payload
}

export type RemoveInstrumentationEventListener<_Name> = () => void

export type ConnectEvent = InstrumentationEvent<null>
export type DisconnectEvent = InstrumentationEvent<null>

interface RequestPayload {
  apiKey: number
  apiName: string
  apiVersion: number
  broker: string
  clientId: string
  correlationId: number
  createdAt: number
  sentAt: number
  pendingDuration: number
}

export type RequestEvent = InstrumentationEvent<RequestPayload & { duration: number; size: number }>
export type RequestTimeoutEvent = InstrumentationEvent<RequestPayload>
export type RequestQueueSizeEvent = InstrumentationEvent<{ broker: string; clientId: string; queueSize: number }>
