import { useCallback, useEffect, useRef, useState } from 'react'
import type { BrowsedRecord, RecordEvent, ScanProgress } from '../../api/contracts.ts'
import { readEvents } from '../../api/event-stream.ts'
import { path, withQuery } from '../../api/request.ts'
import type { Query } from '../../api/request.ts'
import { onRecordChange } from './record-changes.ts'

/** A live tail keeps only this many records. */
const TAIL_RECORDS_MAX = 1000

/** Where a page of a search begins. */
interface PageStart {
  readonly cursor?: string | undefined
  readonly records: readonly BrowsedRecord[]
  readonly scanned: number
}

interface ScanState {
  readonly start: PageStart
  /** In a tail, each partition's records have no gap, so that a range of offsets describes them. */
  readonly records: readonly BrowsedRecord[]
  /** The records that a tail has received, including those that it has dropped since. */
  readonly received: number
  readonly skipped: number
  /** The view of a paused tail. The stream goes on behind it. */
  readonly paused: Pick<ScanState, 'records' | 'received' | 'skipped'> | null
  /** Null until the node has fixed the offsets at which it starts. */
  readonly progress: ScanProgress | null
  readonly cursor: string | null
  readonly status: 'running' | 'done' | 'stopped'
  readonly error: unknown
}

export interface RecordScan extends Pick<ScanState, 'records' | 'progress' | 'cursor' | 'status' | 'error'> {
  /** The records that all pages of the search have read. */
  readonly scanned: number
  /** The older records of a tail that are not shown. */
  readonly omitted: number
  /** The records that arrived during the pause. Null unless the tail is paused. */
  readonly waiting: number | null
  readonly togglePause: () => void
  readonly stop: () => void
  readonly restart: () => void
  /** Reads the page that failed again. */
  readonly retry: () => void
  readonly loadMore: () => void
}

const FIRST_PAGE: PageStart = { records: [], scanned: 0 }
const STARTED: ScanState = {
  start: FIRST_PAGE,
  records: [],
  received: 0,
  skipped: 0,
  paused: null,
  progress: null,
  cursor: null,
  status: 'running',
  error: null,
}

/** Runs a search or a live tail. It starts over when the query changes, and ends when the component unmounts. */
export function useRecordScan(topic: string, query: Query, isLive: boolean): RecordScan {
  const [state, setState] = useState(STARTED)
  const running = useRef<AbortController>(null)
  const resource = withQuery(path`/topics/${topic}/records/${isLive ? 'tail' : 'search'}`, query)

  const run = useCallback(
    async (start = FIRST_PAGE) => {
      running.current?.abort()
      const { signal } = (running.current = new AbortController())
      const update = (change: (old: ScanState) => ScanState) => {
        if (!signal.aborted) setState(change)
      }
      update(() => ({ ...STARTED, start, records: start.records }))
      try {
        await readEvents(withQuery(resource, { cursor: start.cursor }), signal, (events) =>
          update((old) => (events as RecordEvent[]).reduce((sum, event) => apply(sum, event, isLive), old)),
        )
        update((old) => ({ ...old, status: isLive ? 'stopped' : 'done' }))
      } catch (error) {
        update((old) => ({ ...old, status: 'stopped', error }))
      }
    },
    [resource, isLive],
  )
  useEffect(() => {
    void run()
    return () => running.current?.abort()
  }, [run])
  useEffect(() => (isLive ? undefined : onRecordChange(() => void run())), [run, isLive])

  const shown = state.paused ?? state
  const scanned = state.start.scanned + (state.progress?.scannedRecords ?? 0)
  return {
    ...state,
    records: shown.records,
    scanned,
    omitted: isLive ? shown.received + shown.skipped - shown.records.length : 0,
    waiting: state.paused && state.received + state.skipped - shown.received - shown.skipped,
    togglePause: () => setState((old) => ({ ...old, paused: old.paused === null ? old : null })),
    stop: () => {
      running.current?.abort()
      setState((old) => ({ ...old, status: 'stopped' }))
    },
    restart: () => void run(),
    retry: () => void run(state.start),
    loadMore: () => void run({ cursor: state.cursor ?? undefined, records: state.records, scanned }),
  }
}

function apply(state: ScanState, event: RecordEvent, isLive: boolean): ScanState {
  if (event.type === 'done') return { ...state, progress: event, cursor: event.cursor }
  if (event.type === 'progress') return { ...state, progress: event, skipped: event.skipped ?? 0 }
  if (!isLive) return { ...state, records: [...state.records, ...event.records] }
  const records = [...event.records.toReversed(), ...(event.isAfterGap ? [] : state.records)]
  return { ...state, records: records.slice(0, TAIL_RECORDS_MAX), received: state.received + event.records.length }
}
