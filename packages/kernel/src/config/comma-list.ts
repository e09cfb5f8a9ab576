/** The trimmed items of a comma-separated setting, without the empty ones. */
export function commaList(text = ''): string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '')
}
