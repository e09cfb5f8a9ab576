// Keeps the manual short enough to read. The generated reference does not count.

const WORDS_LIMIT = 62_000
const COUNTED_PAGE = /^docs\/(?!reference\/(commands|configuration|metrics)\.md$).*\.md$/

/** Counts words as `wc -w` does. `texts` holds the text files as `{ path, text }`. */
export function checkManualSize(texts) {
  const words = texts
    .filter(({ path }) => COUNTED_PAGE.test(path))
    .reduce((sum, { text }) => sum + (text.match(/\S+/g)?.length ?? 0), 0)
  if (words < WORDS_LIMIT) return []
  return [`docs: the manual has ${words} words and must stay under ${WORDS_LIMIT}; remove repeated or outdated text`]
}
