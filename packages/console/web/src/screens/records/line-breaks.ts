/** A text area reports every line break as LF. These functions keep the CR and CRLF of the text that it edits. */

export function withLineFeeds(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n')
}

/** Applies the difference between `withLineFeeds(original)` and `edited` to `original`. */
export function applyEdit(original: string, edited: string): string {
  if (!original.includes('\r')) return edited
  const units = original.match(/\r\n|[^]/g)!
  const shown = withLineFeeds(original)
  const shorter = Math.min(shown.length, edited.length)
  let head = 0
  while (head < shorter && shown[head] === edited[head]) head++
  let tail = 0
  while (head + tail < shorter && shown.at(-1 - tail) === edited.at(-1 - tail)) tail++
  const inserted = edited.slice(head, edited.length - tail).replaceAll('\n', original.includes('\r\n') ? '\r\n' : '\n')
  return units.slice(0, head).join('') + inserted + units.slice(units.length - tail).join('')
}
