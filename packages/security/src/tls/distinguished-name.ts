/** Certificate subjects as text. ACLs, `super.users` and mapping rules compare this text exactly. */
import type { X509Certificate } from 'node:crypto'
import { DerElement, DerTag } from '../der/der-element.ts'

/** The attributes that RFC 2253 names. All others are printed as an OID with the hexadecimal DER of the value. */
const KEYWORDS: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
}

const StringTag = { utf8: 0x0c, printable: 0x13, teletex: 0x14, ia5: 0x16, general: 0x1b, bmp: 0x1e } as const

/** The subject as Java's `X500Principal.getName()` prints it: `CN=kafka1,OU=Payments,O=Kavka`. */
export function subjectOf({ raw }: Pick<X509Certificate, 'raw'>): string {
  const fields = new DerElement(raw).child(0).children()
  // Version 1 certificates have no version field.
  return formatName(fields[fields[0]?.tag === DerTag.context0 ? 5 : 4]!)
}

export function formatName(name: DerElement): string {
  return name
    .children()
    .map((rdn) => rdn.children().map(formatAttribute).join('+'))
    .toReversed()
    .join(',')
}

function formatAttribute(attribute: DerElement): string {
  const oid = attribute.child(0).objectIdentifier()
  const value = attribute.child(1)
  const keyword = KEYWORDS[oid]
  const text = keyword === undefined ? null : textOf(value)
  return `${keyword ?? oid}=${text === null ? `#${value.encoded.toString('hex')}` : escaped(text)}`
}

/** Returns null for a value that Java does not treat as a string. */
function textOf({ tag, content }: DerElement): string | null {
  if (tag === StringTag.bmp) return new TextDecoder('utf-16be', { ignoreBOM: true }).decode(content)
  if (tag === StringTag.utf8) return content.toString('utf8')
  return (Object.values(StringTag) as readonly number[]).includes(tag) ? content.toString('latin1') : null
}

function escaped(text: string): string {
  const characters = text
    .replaceAll(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .split('')
  const isVisible = (character: string): boolean => character !== ' ' && character !== '\r'
  const [first, last] = [characters.findIndex(isVisible), characters.findLastIndex(isVisible)]
  return characters.map((character, at) => (at < first || at > last ? `\\${character}` : character)).join('')
}
