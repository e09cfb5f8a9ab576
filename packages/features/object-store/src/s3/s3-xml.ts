/** Reads the flat XML documents of S3, in which an element never contains another element of the same name. */

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

/** Returns the raw content of each element with this name. */
export function elementsOf(xml: string, name: string): string[] {
  const found: string[] = []
  const opening = new RegExp(`<${name}(?:\\s[^<>]*)?/?>`, 'g')
  for (let match = opening.exec(xml); match !== null; match = opening.exec(xml)) {
    const end = match[0].endsWith('/>') ? opening.lastIndex : xml.indexOf(`</${name}>`, opening.lastIndex)
    if (end < 0) break
    found.push(xml.slice(opening.lastIndex, end))
    opening.lastIndex = end
  }
  return found
}

/** Returns the decoded text of the first element with this name. */
export function textOf(xml: string, name: string): string | undefined {
  return elementsOf(xml, name)[0]?.replaceAll(/&(?:#(\d{1,5}|x[\da-f]{1,4})|(\w+));/gi, (entity, code, word) =>
    code === undefined ? (ENTITIES[word as string] ?? entity) : String.fromCodePoint(Number(`0${code}`)),
  )
}
