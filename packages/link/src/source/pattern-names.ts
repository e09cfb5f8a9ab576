/** Relates a regular expression for topics to names and prefixes. Both functions err toward more selected topics. */
import { RE2JS } from 're2js'

const TOKEN = /\\Q.*?(?:\\E|$)|\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\]|./gs
const LITERAL_START = /^(?:(?:[\w-]|\\[._-]|\[[._-]\])(?![?*{]))*/
const LEADING_GROUP = /^\((?:\?:)?(?!\?)((?:[\w.*+?|-]|\\[._d-]|\[[\w.-]+\])*)\)(?![?*+{])/
/** A flag also applies to the later alternatives. */
const FLAG = /\(\?[-imsU]+\)/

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
  const alternatives = ['']
  let depth = 0
  for (const [token] of pattern.matchAll(TOKEN)) {
    if (token === '(') depth++
    if (token === ')') depth--
    if (token === '|' && depth === 0) alternatives.push('')
    else alternatives[alternatives.length - 1] += token
  }
  return alternatives.map((one) => one.replace(/^\^(?![?*+{])|(?<!\\)\$$/g, ''))
}

/** An expansion of all groups could grow exponentially. */
function expandFirstGroup(alternative: string): string[] {
  const [start] = LITERAL_START.exec(alternative)!
  const group = LEADING_GROUP.exec(alternative.slice(start.length))
  if (group === null) return [alternative]
  const rest = alternative.slice(start.length + group[0].length)
  return alternativesOf(group[1]!).map((choice) => start + choice + rest)
}
