// Checks that links in Markdown files, and `docs/…` paths in any file, point to existing files and headings.
import { posix } from 'node:path'

const FENCE = /^\s*(`{3,}|~{3,})/
const CODE_SPAN = /(`+).+?\1/g
const INLINE_LINK = /\]\(<?([^\s)>]+)>?(?:\s+"[^"]*")?\)/g
const LINK_DEFINITION = /^\s*\[[^\]^]+\]:\s+<?([^\s>]+)/g
const ABSOLUTE_URL = /^([a-z][a-z0-9+.-]*:|\/\/)/i
/** A path into the manual that is not part of a URL, with an optional heading before it or an anchor after it. */
const MANUAL_PATH = /(?:["']([^"']+)["'] in )?(?<!\w|\w\/)(docs\/[\w./-]*\w)(?:#([\w-]+))?/g

/**
 * Returns one message per broken link. `texts` holds the text files as `{ path, text }`, and `files` the paths of all
 * tracked files.
 */
export function checkMarkdownLinks(texts, files) {
  const isPage = (path) => path.endsWith('.md')
  const anchors = new Map(texts.filter(({ path }) => isPage(path)).map(({ path, text }) => [path, anchorsOf(text)]))
  const targets = new Set(files.flatMap(withParentDirectories))
  return texts.flatMap(({ path, text }) =>
    [...(isPage(path) ? linksOf(path, text) : []), ...manualPathsOf(text)].flatMap(({ line, link, target, anchor }) => {
      if (!targets.has(target)) return [`${path}:${line}: broken link ${link}: ${target} does not exist`]
      if (anchor !== undefined && anchors.get(target)?.has(anchor) === false) {
        return [`${path}:${line}: broken link ${link}: ${target} has no such heading`]
      }
      return []
    }),
  )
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
