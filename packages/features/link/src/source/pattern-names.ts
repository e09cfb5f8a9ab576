/** Relates a regular expression for topics to names and prefixes. The results err toward more selected topics. */
import { RE2JS } from 're2js'

const TOKEN = /\\Q.*?(?:\\E|$)|\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\]|\{\d+,\d*\}|./gs
const LITERAL_START = /^(?:(?:[\w-]|\\[._-]|\[[._-]\])(?![?*{]))*/
const LEADING_GROUP = /^\((?:\?:)?(?!\?)((?:[\w.*+?|-]|\\[._d-]|\[[\w.-]+\])*)\)(?![?*+{])/
/** A flag also applies to the later alternatives. */
const FLAG = /\(\?[-imsU]+\)/

/** Turns a list, as MirrorMaker takes it, into alternatives. A comma within brackets or braces separates nothing. */
export function listAsPattern(list: string): string {
  const items = splitAt(',', list)
  if (items.length === 1) return list
  return items
    .map((item) => item.trim())
    .filter((item) => item !== '')
    .join('|')
}

/** The result covers all topics that the pattern matches. A final `*` marks a prefix. */
export function namesOfPattern(pattern: string): string[] {
  if (FLAG.test(pattern)) return ['*']
  return alternativesOf(pattern)
    .flatMap(expandFirstGroup)
    .map((alternative) => {
      const [start] = LITERAL_START.exec(alternative)!
      return start.replace(/[\\[\]]/g, '') + (start === alternative ? '' : '*')
    })
}

/** The returned function is true only if the pattern matches all topics with a prefix. */
export function prefixMatcher(pattern: string): (prefix: string) => boolean {
  const open = alternativesOf(pattern)
    .flatMap(expandFirstGroup)
    .filter((alternative) => /(?<!\\)\.\*$/.test(alternative) && !/\$|\\[bBzQ]/.test(alternative))
    .map((alternative) => RE2JS.compile(alternative))
  return (prefix) => open.some((one) => one.matches(prefix))
}

function alternativesOf(pattern: string): string[] {
  return splitAt('|', listAsPattern(pattern)).map((one) => one.replace(/^\^(?![?*+{])|(?<!\\)\$$/g, ''))
}

function splitAt(separator: string, pattern: string): string[] {
  const parts = ['']
  let depth = 0
  for (const [token] of pattern.matchAll(TOKEN)) {
    if (token === '(') depth++
    if (token === ')') depth--
    if (token === separator && depth === 0) parts.push('')
    else parts[parts.length - 1] += token
  }
  return parts
}

/** An expansion of all groups could grow exponentially. */
function expandFirstGroup(alternative: string): string[] {
  const [start] = LITERAL_START.exec(alternative)!
  const group = LEADING_GROUP.exec(alternative.slice(start.length))
  if (group === null) return [alternative]
  const rest = alternative.slice(start.length + group[0].length)
  return alternativesOf(group[1]!).map((choice) => start + choice + rest)
}
