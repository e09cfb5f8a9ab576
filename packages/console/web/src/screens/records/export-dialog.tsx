import { useEffect, useEffectEvent, useState } from 'react'
import { path, request, send, unreachable, withQuery } from '../../api/request.ts'
import type { Query } from '../../api/request.ts'
import { Dialog } from '../../components/dialog/dialog.tsx'
import { formatBytes } from '../../format/quantities.ts'
import { ReadError } from './read-error.tsx'

/** The browser needs the URL of a file until it has begun to save it. */
const FILE_URL_LIFETIME_MS = 60_000

/** A plain link would hide the node's error from the page. The browser keeps a large Blob on disk. */
async function download(topic: string, query: Query, signal: AbortSignal, onBytes: (total: number) => void) {
  const records = path`/topics/${topic}/records`
  const response = await send('GET', withQuery(`${records}/export`, query), undefined, signal)
  let total = 0
  const counter = new TransformStream<Uint8Array, Uint8Array>({
    transform: (chunk, controller) => {
      onBytes((total += chunk.length))
      controller.enqueue(chunk)
    },
  })
  const file = await new Response(response.body!.pipeThrough(counter)).blob().catch(async () => {
    // After the status line, the node can only break the connection. A lasting cause also fails a short read.
    const { partitions, ranges, isolation } = query
    await request('GET', withQuery(records, { partitions, ranges, isolation, limit: 1 }), undefined, signal)
    throw unreachable(`The download broke off after ${formatBytes(total)}.`)
  })
  const href = URL.createObjectURL(file)
  Object.assign(document.createElement('a'), { href, download: `${topic}.${query['format']}` }).click()
  setTimeout(() => URL.revokeObjectURL(href), FILE_URL_LIFETIME_MS)
}

/** Saves the file only when it is complete. Closing the dialog cancels the export. */
export function ExportDialog({ topic, query, onClose }: { topic: string; query: Query; onClose: () => void }) {
  const [attempt, setAttempt] = useState({ topic, query })
  const [bytes, setBytes] = useState(0)
  const [error, setError] = useState<unknown>(null)
  const onSaved = useEffectEvent(onClose)
  useEffect(() => {
    const running = new AbortController()
    download(attempt.topic, attempt.query, running.signal, setBytes).then(
      () => onSaved(),
      (failure: unknown) => running.signal.aborted || setError(failure),
    )
    return () => running.abort()
  }, [attempt])
  const retry = () => {
    setError(null)
    setBytes(0)
    setAttempt({ topic, query })
  }
  return (
    <Dialog title={`Export ${topic}`} onClose={onClose}>
      <div className="stack">
        <p role="status">
          {error === null ? `Exporting… ${formatBytes(bytes)}` : 'The export failed. No file was saved.'}
        </p>
        {error !== null && <ReadError error={error} onRetry={retry} />}
        <footer className="row">
          <button className="button" onClick={onClose}>
            Cancel
          </button>
        </footer>
      </div>
    </Dialog>
  )
}
