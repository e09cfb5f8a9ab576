import { eventRoute, HttpError, route } from '@kavka/http'
import type { Route, RouteContext } from '@kavka/http'
import { RecordScan } from '@kavka/records'
import type { RecordDecoder } from '@kavka/records'
import { partitionsOf } from '../admin/partitions.ts'
import type { Isolation } from '../admin/partitions.ts'
import type { ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/records.ts'
import { registryAccess } from '../schemas/caller-registry.ts'
import type { Caller } from '../schemas/caller-registry.ts'
import { scanDecoder } from '../schemas/record-codecs.ts'
import { exportRoute } from './export-route.ts'
import { produce } from './produce.ts'
import { browsed, PREVIEW_BYTES } from './record-formats.ts'
import { cursorOf, planScan } from './scan-plan.ts'
import { tail } from './tail.ts'
import { heldBackIn, marked } from './transaction-marks.ts'

/** A page ends at this size, with a cursor, even if it has fewer records than its limit. */
const PAGE_BYTES = 4 * 1024 * 1024

/** The brokers enforce ACLs, but an idle tail never fetches, and a producer fails on its producer ID first. */
function authorize(
  node: ConsoleNode,
  caller: Pick<RouteContext, 'principal' | 'clientHost'>,
  operation: 'Read' | 'Write',
  name: string,
): void {
  if (!node.accessOf(caller).may(operation, { type: 'Topic', name }))
    throw new HttpError(
      403,
      'TOPIC_AUTHORIZATION_FAILED',
      `Authorization failed: ${operation} on topic ${name} is denied`,
    )
}

async function decoderOf(node: ConsoleNode, caller: Caller): Promise<RecordDecoder | undefined> {
  const access = await registryAccess(node, caller)
  return access === null ? undefined : scanDecoder(access)
}

/** A single record is read with `read_uncommitted`, so that the error can say why it is hidden. */
function visible([record]: contract.BrowsedRecord[], isolation: Isolation): contract.BrowsedRecord {
  const { transaction, partition, offset } = record!
  if (transaction === undefined || isolation === 'read_uncommitted') return record!
  const reason = transaction === 'aborted' ? 'belongs to an aborted transaction' : 'is held back by an open transaction'
  const message = `The record at offset ${offset} of partition ${partition} ${reason}; use isolation=read_uncommitted`
  throw new HttpError(404, 'RECORD_NOT_COMMITTED', message)
}

async function openScan(node: ConsoleNode, context: RouteContext<{ readonly topic: string }, contract.RecordQuery>) {
  const { params, query, signal, memory, openClient, principal, clientHost } = context
  const kafka = openClient()
  const decoder = await decoderOf(node, { principal, clientHost })
  const plan = await planScan(kafka, params.topic, query)
  const heldBack = await heldBackIn(kafka, plan)
  const scan = new RecordScan(kafka, { ...plan, decoder, memory }, signal)
  return { kafka, decoder, plan, heldBack, scan }
}

const scanRoutes = (node: ConsoleNode): readonly Route[] => [
  route({
    ...contract.listRecords,
    scansRecords: true,
    handle: async (context) => {
      const { kafka, decoder, plan, heldBack, scan } = await openScan(node, context)
      const records: contract.BrowsedRecord[] = []
      let length = 0
      for await (const chunk of scan.chunks()) {
        const part = chunk.map((record) => browsed(record, PREVIEW_BYTES, decoder))
        records.push(...part)
        length += JSON.stringify(part).length
        if (length >= PAGE_BYTES) break
      }
      return {
        ...scan.progress,
        heldBack,
        records: await marked(kafka, plan, records),
        cursor: cursorOf(scan.positions),
      }
    },
  }),
  eventRoute({
    ...contract.searchRecords,
    scansRecords: true,
    async *stream(context): AsyncGenerator<contract.RecordEvent> {
      const { kafka, decoder, plan, heldBack, scan } = await openScan(node, context)
      for await (const chunk of scan.chunks()) {
        const records = chunk.map((record) => browsed(record, PREVIEW_BYTES, decoder))
        if (records.length > 0) yield { type: 'records', records: await marked(kafka, plan, records) }
        yield { type: 'progress', ...scan.progress, heldBack }
      }
      yield { type: 'done', ...scan.progress, heldBack, cursor: cursorOf(scan.positions) }
    },
  }),
  exportRoute(node),
]

export const recordRoutes = (node: ConsoleNode): readonly Route[] => [
  ...scanRoutes(node),
  route({
    ...contract.getRecord,
    handle: async ({
      params: { topic, partition, offset },
      query,
      signal,
      memory,
      openClient,
      principal,
      clientHost,
    }) => {
      const kafka = openClient()
      await partitionsOf(kafka, topic, [partition])
      const ranges = [{ topic, partition, start: offset, end: offset + 1 }]
      const plan = { ranges, isBackward: false, isolation: 'read_uncommitted', matches: () => true, limit: 1 } as const
      const decoder = await decoderOf(node, { principal, clientHost })
      for await (const [record] of new RecordScan(kafka, { ...plan, decoder, memory }, signal).chunks())
        if (record) return visible(await marked(kafka, plan, [browsed(record, Infinity, decoder)]), query.isolation)
      throw new HttpError(
        404,
        'OFFSET_OUT_OF_RANGE',
        `Partition ${topic}-${partition} has no record at offset ${offset}`,
      )
    },
  }),
  eventRoute({
    ...contract.tailRecords,
    stream: ({ params, query, signal, memory, openClient, principal, clientHost }) => {
      authorize(node, { principal, clientHost }, 'Read', params.topic)
      return tail(openClient(), params.topic, query, { signal, memory }, () =>
        decoderOf(node, { principal, clientHost }),
      )
    },
  }),
  route({
    ...contract.produceRecord,
    handle: (context) => {
      authorize(node, context, 'Write', context.params.topic)
      return produce(node, context)
    },
  }),
]
