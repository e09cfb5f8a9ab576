/** Finds the busiest clients, users, topics and partitions of a cluster. */
import { ClientError, fencedBrokers } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { weightOf } from '@kavka/protocol'
import type { ClientLoad, LoadReport, PartitionLoad, RecordLoad, RequestLoad } from '@kavka/protocol'
import { brokerReport } from './broker-report.ts'

export const TOP_ORDERS = ['load', 'in', 'out', 'count'] as const

/** A broker that restarts during the measurement begins another one. */
const ATTEMPTS_MAX = 4
const WAIT_MS_MAX = 5_000

export interface TopQuery {
  readonly limit: number
  /** `count` is the requests of clients and users, and the produced records of topics and partitions. */
  readonly sort: (typeof TOP_ORDERS)[number]
}

export interface Top {
  /** Null, like `users`, without Describe on the cluster. */
  readonly clients: readonly ClientLoad[] | null
  readonly users: readonly (RequestLoad & { readonly user: string })[] | null
  readonly topics: readonly (RecordLoad & { readonly topic: string })[]
  readonly partitions: readonly PartitionLoad[]
  /** The brokers whose traffic is included. */
  readonly brokers: readonly number[]
  readonly missingBrokers: readonly { readonly broker: number; readonly reason: string }[]
}

export type BrokerLoad = { readonly broker: number } & (
  | Exclude<LoadReport, { readyInMs: number }>
  | { readonly reason: string }
)

/** Takes about 2 s, unless the brokers are already measuring. */
export async function describeTop(client: KafkaClient, query: TopQuery): Promise<Top> {
  const [{ brokers }, fenced] = await Promise.all([client.refresh([]), fencedBrokers(client)])
  const running = brokers.map(({ nodeId }) => nodeId as number).filter((id) => !fenced.includes(id))
  const loads = await Promise.all(running.map((broker) => loadOf(client, broker)))
  return topOf([...loads, ...fenced.map((broker) => ({ broker, reason: 'it is fenced' }))], query)
}

async function loadOf(client: KafkaClient, broker: number): Promise<BrokerLoad> {
  try {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const report = await brokerReport(client, broker, 'load', null)
      if (report === null) return { broker, reason: 'it runs Apache Kafka, or Kavka 0.7.0 or earlier' }
      if (!('readyInMs' in report)) return { broker, ...report }
      await client.pause(Math.min(report.readyInMs, WAIT_MS_MAX))
    }
    return { broker, reason: 'it did not finish its measurement' }
  } catch (error) {
    if (error instanceof ClientError) return { broker, reason: `it did not respond (${error.message})` }
    throw error
  }
}

/** Ranks after adding up, because a client can be the busiest of the cluster without being that of any broker. */
export function topOf(loads: readonly BrokerLoad[], { limit, sort }: TopQuery): Top {
  const sorted = loads.toSorted((a, b) => a.broker - b.broker)
  const reports = sorted.filter((one) => 'partitions' in one)
  const clients = reports.some((one) => one.clients === null) ? null : reports.flatMap((one) => one.clients!)
  const partitions = reports.flatMap((one) => one.partitions)
  const ranked = <Row extends RequestLoad | RecordLoad>(rows: readonly Row[]): Row[] =>
    rows.toSorted((a, b) => measureOf(b, sort) - measureOf(a, sort)).slice(0, limit)
  return {
    clients:
      clients && ranked(totals(clients, ({ clientId, user, host }) => ({ clientId, user, host }), REQUEST_RATES)),
    users: clients && ranked(totals(clients, ({ user }) => ({ user }), REQUEST_RATES)),
    topics: ranked(totals(partitions, ({ topic }) => ({ topic }), RECORD_RATES)),
    partitions: ranked(totals(partitions, ({ topic, partition }) => ({ topic, partition }), RECORD_RATES)),
    brokers: reports.map(({ broker }) => broker),
    missingBrokers: sorted.filter((one) => 'reason' in one),
  }
}

const REQUEST_RATES = ['requestsPerSecond', 'bytesInPerSecond', 'bytesOutPerSecond'] as const
const RECORD_RATES = ['recordsInPerSecond', 'bytesInPerSecond', 'bytesOutPerSecond'] as const

function totals<Rate extends string, Row extends Readonly<Record<Rate, number>>, Key extends object>(
  rows: readonly Row[],
  keyOf: (row: Row) => Key,
  rates: readonly Rate[],
): (Key & Record<Rate, number>)[] {
  return Array.from(Map.groupBy(rows, (row) => JSON.stringify(keyOf(row))).values(), (same) => {
    const sums = rates.map((rate) => [rate, Math.round(10 * same.reduce((sum, row) => sum + row[rate], 0)) / 10])
    return { ...keyOf(same[0]!), ...(Object.fromEntries(sums) as Record<Rate, number>) }
  })
}

function measureOf(load: RequestLoad | RecordLoad, sort: TopQuery['sort']): number {
  if (sort === 'count') return 'requestsPerSecond' in load ? load.requestsPerSecond : load.recordsInPerSecond
  return { load: weightOf(load), in: load.bytesInPerSecond, out: load.bytesOutPerSecond }[sort]
}
