import type { Registry } from 'prom-client'
import { assert } from '../assert.ts'
import { systemScheduler } from '../system-scheduler.ts'
import type { Scheduler } from '../time.ts'
import { TimeSlicer } from '../time-slices.ts'
import { DecayingHistogram } from './decaying-histogram.ts'
import { familyHeader, sampleLines } from './exposition.ts'
import type { GaugeSample, MetricKind } from './exposition.ts'
import { processRegistry } from './process-registry.ts'

export type { GaugeSample }

/** The name, help text and labels of a metric. It is declared once, next to the code that updates it. */
export interface MetricSpec<L extends string = never> {
  /** The exposed name. A counter's name ends in `_total`. */
  readonly name: string
  readonly help: string
  readonly labels?: readonly L[]
  /** While this returns false, a scrape omits the metric and does not collect it. */
  readonly isExposed?: () => boolean
  /** The metric has a series for every partition, not only for faulty ones. */
  readonly isPerPartition?: boolean
}

/** A monotonic counter. `add` is a plain addition without label hashing; text is built only on a scrape. */
export interface Counter {
  add(n?: number): void
  readonly value: number
}

/** Counters with the same name and different label values. Look up a child once and keep the reference. */
export interface CounterFamily {
  child(...labelValues: readonly string[]): Counter
  /** Removes a child, for example after its topic was deleted. */
  remove(...labelValues: readonly string[]): void
}

/** Tracks recent durations, from which quantiles are computed at scrape time. */
export interface Summary {
  /** `atMs` is the monotonic time of the observation. Older observations lose weight. */
  observe(value: number, atMs: number): void
}

export interface SummaryFamily {
  child(...labelValues: readonly string[]): Summary
  remove(...labelValues: readonly string[]): void
}

/** The metric registry of one node. Each name can be declared only once. */
export interface Metrics {
  counter<L extends string = never>(spec: MetricSpec<L>): CounterFamily
  /** `collect` is called on each scrape. Use a generator for many samples, so that the scrape can pause. */
  gauge<L extends string = never>(spec: MetricSpec<L> & { collect(): Iterable<GaugeSample> }): void
  /**
   * A gauge whose established name (`…_count`) violates the naming rules for gauges. Kafka exporters leave such metrics
   * untyped.
   */
  untyped<L extends string = never>(spec: MetricSpec<L> & { collect(): Iterable<GaugeSample> }): void
  /** A counter that is maintained elsewhere and read on each scrape. */
  observedCounter<L extends string = never>(spec: MetricSpec<L> & { collect(): Iterable<GaugeSample> }): void
  /** Reports, for each child, the quantiles over the last few minutes, and the count and sum since startup. */
  summary<L extends string = never>(spec: MetricSpec<L> & { readonly quantiles: readonly number[] }): SummaryFamily
  /** Scrapes omit the per-partition metrics while `isEnabled` returns false. */
  exposePerPartition(isEnabled: () => boolean): void
  /** Renders the registry in the Prometheus text format, in time slices. Each chunk has whole lines. */
  chunks(): AsyncIterable<string>
  /** All chunks in one string. */
  text(): Promise<string>
  /** Content type of `text()`. */
  readonly contentType: string
  /** Adds prom-client's own `process_*` and `nodejs_*` series. */
  includeProcess(): void
}

/** Bounds the memory of a family, because clients control the label values. */
const CHILDREN_MAX = 100_000

/** V8 allocates longer strings in its large object space, which is slower. */
const CHUNK_LENGTH = 64 * 1024

const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

interface Declaration {
  readonly spec: MetricSpec<string>
  readonly kind: MetricKind
  readonly lines: () => Iterable<string>
}

/** Creates an empty registry. */
export function createMetrics(scheduler: Scheduler = systemScheduler): Metrics {
  const declarations = new Map<string, Declaration>()
  let withProcess = false
  let withPartitions: (() => boolean) | null = null
  let ofProcess: Promise<Registry> | null = null
  const declare = (spec: MetricSpec<string>, kind: MetricKind, lines: Declaration['lines']): void => {
    assert(!declarations.has(spec.name), 'a metric is declared once', { name: spec.name })
    declarations.set(spec.name, { spec, kind, lines })
  }
  const observe = (spec: MetricSpec<string>, kind: MetricKind, collect: () => Iterable<GaugeSample>): void =>
    declare(spec, kind, () => sampleLines(spec.name, spec.labels ?? [], collect()))
  async function* chunks(): AsyncIterable<string> {
    const registry = withProcess ? await (ofProcess ??= processRegistry(scheduler)) : null
    const exposed = [...declarations.values()].filter(
      ({ spec }) => spec.isExposed?.() !== false && (spec.isPerPartition !== true || withPartitions?.() !== false),
    )
    yield* rendered(exposed, registry, new TimeSlicer(scheduler))
  }
  return {
    contentType: CONTENT_TYPE,
    chunks,
    text: async () => {
      let text = ''
      for await (const chunk of chunks()) text += chunk
      return text
    },
    includeProcess: () => {
      withProcess = true
    },
    exposePerPartition: (isEnabled) => {
      withPartitions = isEnabled
    },
    counter: (spec) => {
      const family = new Children(spec, () => new PlainCounter())
      observe(spec, 'counter', () => family.samples((counter) => counter.value))
      return family
    },
    gauge: (spec) => observe(spec, 'gauge', () => spec.collect()),
    untyped: (spec) => observe(spec, 'untyped', () => spec.collect()),
    observedCounter: (spec) => observe(spec, 'counter', () => spec.collect()),
    summary: (spec) => {
      const family = new Children(spec, () => new DecayingHistogram())
      declare(spec, 'summary', () => summaryLines(spec, family))
      return family
    },
  }
}

async function* rendered(
  declarations: readonly Declaration[],
  ofProcess: Registry | null,
  slicer: TimeSlicer,
): AsyncIterable<string> {
  let text = ''
  for (const [index, { spec, kind, lines }] of declarations.entries()) {
    text += `${index === 0 ? '' : '\n'}${familyHeader(spec.name, spec.help, kind)}`
    for (const piece of lines()) {
      text += piece
      if (text.length >= CHUNK_LENGTH) {
        yield text
        text = ''
      }
      if (slicer.isOver) await slicer.next()
    }
  }
  for (const { name } of ofProcess?.getMetricsAsArray() ?? []) {
    text += `\n${await ofProcess!.getSingleMetricAsString(name)}\n`
    await slicer.yieldIfExpired()
  }
  yield text
}

class PlainCounter implements Counter {
  value = 0

  add(n = 1): void {
    this.value += n
  }
}

class Children<T> {
  readonly #labels: readonly string[]
  readonly #create: () => T
  readonly #children = new Map<string, { readonly labelValues: readonly string[]; readonly item: T }>()

  constructor(spec: MetricSpec<string>, create: () => T) {
    this.#labels = spec.labels ?? []
    this.#create = create
  }

  child(...labelValues: readonly string[]): T {
    assert(labelValues.length === this.#labels.length, 'label values do not fit the declaration', { labelValues })
    const key = labelValues.join('\u0000')
    const known = this.#children.get(key)
    if (known !== undefined) return known.item
    const item = this.#create()
    if (this.#children.size < CHILDREN_MAX) this.#children.set(key, { labelValues, item })
    return item
  }

  remove(...labelValues: readonly string[]): void {
    this.#children.delete(labelValues.join('\u0000'))
  }

  entries(): Iterable<{ readonly labelValues: readonly string[]; readonly item: T }> {
    return this.#children.values()
  }

  *samples(valueOf: (item: T) => number): Iterable<GaugeSample> {
    for (const { labelValues, item } of this.entries()) yield [valueOf(item), ...labelValues]
  }
}

/** Dashboards query the median as 0.50 (Kafka exporters) or as 0.5 (other exporters), so both are exposed. */
function textsOf(quantile: number): readonly string[] {
  return quantile === 0.5 ? ['0.5', '0.50'] : [String(quantile)]
}

function* summaryLines(
  { name, labels = [], quantiles }: MetricSpec<string> & { readonly quantiles: readonly number[] },
  family: Children<DecayingHistogram>,
): Iterable<string> {
  const withQuantile = [...labels, 'quantile']
  const texts = quantiles.flatMap((quantile, index) => textsOf(quantile).map((text) => ({ index, text })))
  for (const { labelValues, item } of family.entries()) {
    const { sum, count } = item
    const values = item.quantiles(quantiles)
    const samples = texts.map(({ index, text }): GaugeSample => [values[index]!, ...labelValues, text])
    yield* sampleLines(name, withQuantile, samples)
    yield* sampleLines(`${name}_sum`, labels, [[sum, ...labelValues]])
    yield* sampleLines(`${name}_count`, labels, [[count, ...labelValues]])
  }
}
