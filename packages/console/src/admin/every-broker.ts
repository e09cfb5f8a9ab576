/**
 * Sends a request to every running broker. A broker that fails is omitted from the result, so that pages keep working
 * during an outage.
 */
import { BrokerError, ClientError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { brokerReport, groupReports } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { GroupReport, QueryOf, ReportKind, ReportOf } from '@kavka/protocol'
import { READ_TIMEOUT } from './partitions.ts'

export interface BrokerResult<Value> {
  readonly broker: number
  /** Null if the broker failed to respond. */
  readonly value: Value | null
}

export const BROKER_TIMEOUT = { timeoutMs: 2_000 } as const

export async function fromEveryBroker<Value>(
  kafka: KafkaClient,
  ask: (broker: number) => Promise<Value | null>,
): Promise<readonly BrokerResult<Value>[]> {
  const { brokers } = await kafka.refresh([], READ_TIMEOUT)
  const ids = brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
  return Promise.all(ids.map(async (broker) => ({ broker, value: await ask(broker).catch(nullIfUnavailable) })))
}

export function reportsOf<Kind extends ReportKind>(
  kafka: KafkaClient,
  kind: Kind,
  query: QueryOf<Kind>,
): Promise<readonly BrokerResult<ReportOf<Kind>>[]> {
  return fromEveryBroker(kafka, (broker) => brokerReport(kafka, broker, kind, query))
}

export function groupsOfEveryBroker(
  kafka: KafkaClient,
  detail: 'totals' | 'diagnoses',
): Promise<readonly BrokerResult<readonly GroupReport[]>[]> {
  return fromEveryBroker(kafka, (broker) => groupReports(kafka, broker, detail))
}

function nullIfUnavailable(error: unknown): null {
  const isDenied = error instanceof BrokerError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
  if (isDenied || !(error instanceof ClientError)) throw error
  return null
}
