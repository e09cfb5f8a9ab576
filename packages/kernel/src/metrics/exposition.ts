/**
 * Writes samples in the Prometheus text format. prom-client renders a family in one step and from several objects per
 * series, which takes seconds for the families of a large cluster.
 */

/** One value with its label values in the declared order. */
export type GaugeSample = readonly [value: number, ...labelValues: string[]]

export type MetricKind = 'counter' | 'gauge' | 'summary' | 'untyped'

/** A piece takes well under a millisecond to write. */
const PIECE_LENGTH = 32 * 1024
const NEEDS_ESCAPE = /["\\\n]/

export function familyHeader(name: string, help: string, kind: MetricKind): string {
  return `# HELP ${name} ${escapedText(help)}\n# TYPE ${name} ${kind}\n`
}

/** Yields whole lines in short pieces, and reads `samples` only as far as it has written them. */
export function* sampleLines(
  name: string,
  labels: readonly string[],
  samples: Iterable<GaugeSample>,
): Generator<string> {
  const last = labels.length
  let text = ''
  // Consecutive samples mostly differ only in their last label, so they share the text before its value.
  let prefix = ''
  let prefixed: GaugeSample | null = null
  for (const sample of samples) {
    if (prefixed === null || !sharesPrefix(prefixed, sample, last)) {
      prefixed = sample
      prefix = prefixOf(name, labels, sample)
    }
    const value = valueText(sample[0])
    text += last === 0 ? `${name} ${value}\n` : `${prefix}${escapedLabel(sample[last] as string)}"} ${value}\n`
    if (text.length < PIECE_LENGTH) continue
    yield text
    text = ''
  }
  yield text
}

function sharesPrefix(a: GaugeSample, b: GaugeSample, last: number): boolean {
  for (let index = 1; index < last; index++) if (a[index] !== b[index]) return false
  return true
}

function prefixOf(name: string, labels: readonly string[], sample: GaugeSample): string {
  const parts = [name, '{']
  for (let index = 1; index <= labels.length; index++) {
    parts.push(labels[index - 1]!, '="')
    if (index < labels.length) parts.push(escapedLabel(sample[index] as string), '",')
  }
  // Unlike concatenation, `join` returns a flat string, which is copied faster into each line.
  return parts.join('')
}

function valueText(value: number): string {
  return value === Infinity ? '+Inf' : value === -Infinity ? '-Inf' : `${value}`
}

function escapedText(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')
}

function escapedLabel(value: string): string {
  return NEEDS_ESCAPE.test(value) ? escapedText(value).replaceAll('"', '\\"') : value
}
