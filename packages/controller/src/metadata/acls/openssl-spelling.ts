/** Recognizes certificate subjects in OpenSSL's spelling. Release 0.7.0 matches them, besides Java's spelling. */

/** The last two are keywords of Java's other formats, which no release has matched. */
const JAVA_KEYWORD = /^(?:CN|L|ST|O|OU|C|STREET|DC|UID|EMAILADDRESS|SERIALNUMBER)$/i
/** A name with none of these attributes, such as the SASL user `client_id=app`, is not a certificate subject. */
const SUBJECT_KEYWORD =
  /[:,+] ?(?:CN|L|ST|O|OU|C|DC|UID|GN|SN|street|title|name|pseudonym|description|dnQualifier|organizationIdentifier|unstructuredName|\d+(?:\.\d+)+)=/i
const SUBJECT = /^User:[\w.]+=[^,]*(?:,[\w.]+=[^,]*)*$/
/** Java writes the value of any other attribute in hexadecimal, and escapes `=` and `#` in a text. */
const JAVA_ATTRIBUTE = /^(?:[a-z]+=[^=#]*|[\w.]+=#[\da-f]+)$/i

export function isOpenSslSubject(principal: string): boolean {
  const text = withoutEscapes(principal)
  if (!SUBJECT.test(text) || !SUBJECT_KEYWORD.test(text)) return false
  return !hasOnlyJavaAttributes(text.slice('User:'.length))
}

/** Whether a mapping rule can take this name from a subject only in OpenSSL's spelling. */
export function isPartOfOpenSslSubject(principal: string): boolean {
  const text = withoutEscapes(principal)
  if (/^User:[\w.]+=/.test(text) || !/[#=]| \+ /.test(text)) return false
  // The name starts inside a value, and can continue with whole attributes.
  return !hasOnlyJavaAttributes(text.replace(/^User:/, 'CN='))
}

/** `text` is a subject, or the pattern of a mapping rule. */
export function hasOpenSslKeyword(text: string): boolean {
  return text
    .matchAll(/(?<![\w\\])[a-z]\w*(?==)/gi)
    .some(([keyword]) => keyword === 'street' || !JAVA_KEYWORD.test(keyword))
}

function hasOnlyJavaAttributes(subject: string): boolean {
  return !hasOpenSslKeyword(subject) && subject.split(/[,+]/).every((one) => JAVA_ATTRIBUTE.test(one))
}

function withoutEscapes(text: string): string {
  return text.replaceAll(/\\./g, '')
}
