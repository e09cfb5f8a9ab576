import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'

/** Returns the fenced code blocks of one language. `page` is relative to the repository. */
export function codeBlocks(page: string, language: string): readonly string[] {
  const text = readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8')
  const blocks = Array.from(text.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, 'gms')), ([, code]) => code!)
  assert(blocks.length > 0, `${page} has no ${language} example`)
  return blocks
}
