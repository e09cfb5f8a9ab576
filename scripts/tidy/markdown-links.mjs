// Checks that links in Markdown files, and `docs/…` paths in any file, point to existing files and headings.
// A page of the npm package must link only to files of that package. It names any other page by its path.
import { posix } from 'node:path'

const FENCE = /^\s*(`{3,}|~{3,})/
const CODE_SPAN = /(`+).+?\1/g
const INLINE_LINK = /\]\(<?([^\s)>]+)>?(?:\s+"[^"]*")?\)/g
const LINK_DEFINITION = /^\s*\[[^\]^]+\]:\s+<?([^\s>]+)/g
const ABSOLUTE_URL = /^([a-z][a-z0-9+.-]*:|\/\/)/i
/** A path into the manual that is not part of a URL, with an optional heading before it or an anchor after it. */
const MANUAL_PATH = /(?:["']([^"']+)["'] in )?(?<!\w|\w\/)(docs\/[\w./-]*\w)(?:#([\w-]+))?/g
/** A code span with the path of a page outside the manual. */
const SOURCE_PAGE_PATH = /`((?:packages|deploy|test-cluster|\.github)\/[\w./-]*\.md)(?:#([\w-]+))?`/g
/** npm packs these whatever `files` says. */
const ALWAYS_SHIPPED = ['README.md', 'LICENSE', 'package.json']

/**
 * Returns one message per broken link. `texts` holds the text files as `{ path, text }`, and `files` the paths of all
 * tracked files. `shipped` is the `files` field of package.json.
 */
export function checkMarkdownLinks(texts, files, shipped) {
  const isPage = (path) => path.endsWith('.md')
  const anchors = new Map(texts.filter(({ path }) => isPage(path)).map(({ path, text }) => [path, anchorsOf(text)]))
  const targets = new Set(files.flatMap(withParentDirectories))
  const shippedTargets = new Set(files.filter((path) => isShipped(path, shipped)).flatMap(withParentDirectories))
  const faultOf = ({ target, anchor, mustShip }) => {
    if (!targets.has(target)) return 'does not exist'
    if (anchor !== undefined && anchors.get(target)?.has(anchor) === false) return 'has no such heading'
    if (mustShip && !shippedTargets.has(target)) return 'is not in the npm package; write its path in a code span'
    return null
  }
  return texts.flatMap(({ path, text }) => {
    const mustShip = shippedTargets.has(path)
    const links = isPage(path) ? linksOf(path, text).map((link) => ({ ...link, mustShip })) : []
    const sourcePages = isPage(path) ? sourcePagePathsOf(text) : []
    return [...links, ...sourcePages, ...manualPathsOf(text)].flatMap((found) => {
      const fault = faultOf(found)
      return fault === null ? [] : [`${path}:${found.line}: broken link ${found.link}: ${found.target} ${fault}`]
    })
  })
}

/** An entry is a file, or a directory with a trailing slash. A leading `!` excludes it. */
function isShipped(path, entries) {
  const covers = (entry) => (entry.endsWith('/') ? path.startsWith(entry) : path === entry)
  const isExcluded = entries.some((entry) => entry.startsWith('!') && covers(entry.slice(1)))
  return ALWAYS_SHIPPED.includes(path) || (entries.some(covers) && !isExcluded)
}

function withParentDirectories(path) {
  return path === '.' ? [path] : [path, ...withParentDirectories(posix.dirname(path))]
}

function linksOf(path, text) {
  return proseLines(text).flatMap((content, index) => {
    const prose = content.replace(CODE_SPAN, 'code')
    return [...prose.matchAll(INLINE_LINK), ...prose.matchAll(LINK_DEFINITION)]
      .filter(([, link]) => !ABSOLUTE_URL.test(link))
      .map(([, link]) => {
        const [file, anchor] = link.split('#').map(decodeURIComponent)
        const target = file === '' ? path : posix.join(posix.dirname(path), file).replace(/\/$/, '')
        return { line: index + 1, link, target, anchor }
      })
  })
}

function sourcePagePathsOf(text) {
  return proseLines(text).flatMap((content, index) =>
    Array.from(content.matchAll(SOURCE_PAGE_PATH), ([link, target, anchor]) => ({
      line: index + 1,
      link,
      target,
      anchor,
    })),
  )
}

function manualPathsOf(text) {
  if (!text.includes('docs/')) return []
  return text
    .split('\n')
    .flatMap((content, index) =>
      Array.from(content.replace(INLINE_LINK, '').matchAll(MANUAL_PATH), ([link, heading, target, anchor]) => ({
        line: index + 1,
        link,
        target,
        anchor: heading === undefined ? anchor : slugOf(heading),
      })),
    )
}

function slugOf(heading) {
  return heading
    .replace(INLINE_LINK, '')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-')
}

/** The anchors that GitHub generates, including the numeric suffixes of repeated headings. */
function anchorsOf(text) {
  const anchors = new Set()
  for (const line of proseLines(text)) {
    const heading = /^#{1,6}\s+(.*\S)/.exec(line)?.[1]
    if (heading === undefined) continue
    const slug = slugOf(heading)
    let anchor = slug
    for (let repeat = 1; anchors.has(anchor); repeat++) anchor = `${slug}-${repeat}`
    anchors.add(anchor)
  }
  return anchors
}

/** Blanks the lines of fenced code blocks, which keeps the line numbers. */
function proseLines(text) {
  let openFence = null
  return text.split('\n').map((line) => {
    const fence = FENCE.exec(line)?.[1]
    if (openFence === null && fence === undefined) return line
    if (openFence === null) openFence = fence
    else if (fence?.startsWith(openFence)) openFence = null
    return ''
  })
}
