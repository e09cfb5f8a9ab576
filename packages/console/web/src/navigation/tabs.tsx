import { Link, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { useUrlState } from './use-url-state.ts'
import type { UrlState } from './use-url-state.ts'

/**
 * Links that set the `tab` parameter of the current route. The link to the first tab has no `tab` parameter. A tab gets
 * its query string back when the user returns to it, and a click on the open tab resets it.
 */
export function Tabs({ label, titles }: { label: string; titles: readonly string[] }) {
  const { tab: open = '' } = useParams({ strict: false })
  const [url] = useUrlState()
  const [left, setLeft] = useState<Readonly<Record<string, UrlState>>>({})
  return (
    <nav className="tabs" aria-label={label}>
      {titles.map((title, index) => {
        const tab = index === 0 ? '' : title.toLowerCase()
        return (
          <Link
            key={title}
            to="."
            params={(old) => ({ ...old, tab: tab || undefined })}
            search={tab === open ? {} : (left[tab] ?? {})}
            activeOptions={{ exact: true, includeSearch: false }}
            resetScroll={false}
            onClick={() => setLeft({ ...left, [open]: url })}
          >
            {title}
          </Link>
        )
      })}
    </nav>
  )
}
