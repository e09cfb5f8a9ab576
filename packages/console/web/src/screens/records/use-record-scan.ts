import { useCallback, useEffect, useRef, useState } from 'react'
import type { BrowsedRecord, RecordEvent, ScanProgress } from '../../api/contracts.ts'
import { readEvents } from '../../api/event-stream.ts'
import { path, withQuery } from '../../api/request.ts'
import type { Query } from '../../api/request.ts'
import { onProduced } from './produced-records.ts'

/** A live tail keeps only this many records. */
export const TAIL_RECORDS_MAX = 1000

interface ScanState {
  readonly records: readonly BrowsedRecord[]
  readonly progress: ScanProgress | null
  readonly cursor: string | null
  readonly status: 'running' | 'done' | 'stopped'
  readonly error: unknown
}

export interface RecordScan extends ScanState {
  readonly stop: () => void
  readonly restart: () => void
  readonly loadMore: () => void
}

const STARTED: ScanState = { records: [], progress: null, cursor: null, status: 'running', error: null }

/** Runs a search or a live tail. It starts over when the query changes, and ends when the component unmounts. */
export function useRecordScan(topic: string, query: Query, isLive: boolean): RecordScan {
  const [state, setState] = useState(STARTED)
  const running = useRef<AbortController>(null)
  const resource = withQuery(path`/topics/${topic}/records/${isLive ? 'tail' : 'search'}`, query)

  const run = useCallback(
    async (cursor?: string) => {
      running.current?.abort()
      const { signal } = (running.current = new AbortController())
      const update = (change: (old: ScanState) => ScanState) => {
        if (!signal.aborted) setState(change)
      }
      update((old) => ({ ...STARTED, records: cursor === undefined ? [] : old.records }))
      try {
        await readEvents(withQuery(resource, { cursor }), signal, (events) =>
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
  useEffect(() => (isLive ? undefined : onProduced(() => void run())), [run, isLive])

  const stop = () => {
    running.current?.abort()
    setState((old) => ({ ...old, status: 'stopped' }))
  }
  return { ...state, stop, restart: () => void run(), loadMore: () => void run(state.cursor ?? undefined) }
}

function apply(state: ScanState, event: RecordEvent, isLive: boolean): ScanState {
  if (event.type !== 'records')
    return { ...state, progress: event, cursor: event.type === 'done' ? event.cursor : null }
  const records = isLive
    ? [...event.records.toReversed(), ...state.records].slice(0, TAIL_RECORDS_MAX)
    : [...state.records, ...event.records]
  return { ...state, records }
}
