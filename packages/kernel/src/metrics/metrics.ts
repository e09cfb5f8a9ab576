import type { MetricObjectWithValues, MetricValue, Registry } from 'prom-client'
import { assert } from '../assert.ts'
import { systemScheduler } from '../system-scheduler.ts'
import type { Scheduler } from '../time.ts'
import { DecayingHistogram } from './decaying-histogram.ts'

/** The name, help text and labels of a metric. It is declared once, next to the code that updates it. */
export interface MetricSpec<L extends string = never> {
  /** The exposed name. A counter's name ends in `_total`. */
  readonly name: string
  readonly help: string
  readonly labels?: readonly L[]
  /** While this returns false, a scrape omits the metric and does not collect it. */
  readonly isExposed?: () => boolean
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

/** One value of a gauge with its label values in the declared order. */
export type GaugeSample = readonly [value: number, ...labelValues: string[]]

/** The metric registry of one node. Each name can be declared only once. */
export interface Metrics {
  counter<L extends string = never>(spec: MetricSpec<L>): CounterFamily
  /** `collect` is called on each scrape. Values are not cached. */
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
  /**
   * Renders the registry in the Prometheus text format. prom-client is loaded on the first scrape to keep startup fast.
   */
  text(): Promise<string>
  /** Content type of `text()`. */
  readonly contentType: string
  /** Adds prom-client's own `process_*` and `nodejs_*` series. */
  includeProcess(): void
}

/** Bounds the memory of a family, because clients control the label values. */
const CHILDREN_MAX = 100_000

/** Text format 0.0.4, which prom-client writes. */
const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

/** The names of prom-client gauges that have a counter suffix. promtool rejects such names. */
const MISNAMED = ['nodejs_active_handles_total', 'nodejs_active_requests_total', 'nodejs_active_resources_total']

interface Declaration {
  readonly spec: MetricSpec<string>
  readonly kind: Kind
  readonly values: () => MetricValue<string>[]
}

/** Creates an empty registry. */
export function createMetrics(scheduler: Pick<Scheduler, 'soon'> = systemScheduler): Metrics {
  const declarations = new Map<string, Declaration>()
  let withProcess = false
  let loading: Promise<Registry> | null = null
  const declare = (spec: MetricSpec<string>, kind: Kind, values: () => MetricValue<string>[]): void => {
    assert(!declarations.has(spec.name), 'a metric is declared once', { name: spec.name })
    assert(loading === null, 'a metric is declared before the first scrape', { name: spec.name })
    declarations.set(spec.name, { spec, kind, values })
  }
  return {
    contentType: CONTENT_TYPE,
    text: async () => {
      loading ??= registryOf(declarations.values(), withProcess)
      return textOf(await loading, scheduler, (name) => declarations.get(name)?.spec.isExposed?.() ?? true)
    },
    includeProcess: () => {
      withProcess = true
    },
    counter: (spec) => {
      const family = new Children(spec, () => new PlainCounter())
      declare(spec, 'counter', () => family.samples((counter) => counter.value))
      return family
    },
    gauge: (spec) => declare(spec, 'gauge', () => labelled(spec, spec.collect())),
    untyped: (spec) => declare(spec, 'untyped', () => labelled(spec, spec.collect())),
    observedCounter: (spec) => declare(spec, 'counter', () => labelled(spec, spec.collect())),
    summary: (spec) => {
      const family = new Children(spec, () => new DecayingHistogram())
      declare(spec, 'summary', () => [...summaryValues(spec, family)])
      return family
    },
  }
}

/**
 * Renders one family per event-loop tick. With thousands of partitions a scrape takes half a second and must not block
 * clients.
 */
async function textOf(
  registry: Registry,
  scheduler: Pick<Scheduler, 'soon'>,
  isExposed: (name: string) => boolean,
): Promise<string> {
  const families: string[] = []
  for (const { name } of registry.getMetricsAsArray()) {
    if (!isExposed(name)) continue
    families.push(await registry.getSingleMetricAsString(name))
    await new Promise<void>((resolve) => {
      scheduler.soon(resolve)
    })
  }
  return `${families.join('\n\n')}\n`
}

/** Loading prom-client costs 50 ms and 20 MB, so it is deferred until the first scrape. */
async function registryOf(declarations: Iterable<Declaration>, withProcess: boolean): Promise<Registry> {
  const { Registry, collectDefaultMetrics } = await import('prom-client')
  const registry = new Registry()
  for (const { spec, kind, values } of declarations) register(registry, spec, kind, values)
  if (withProcess) collectDefaultMetrics({ register: registry })
  // Without this, the series would be absent from the first scrapes, until a collection has happened.
  const collections = registry.getSingleMetric('nodejs_gc_duration_seconds')
  if (collections !== undefined && 'zero' in collections)
    for (const kind of ['major', 'minor']) collections.zero({ kind })
  for (const name of MISNAMED) registry.removeSingleMetric(name)
  return registry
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

  *entries(): Iterable<readonly [labels: Record<string, string>, item: T]> {
    for (const { labelValues, item } of this.#children.values()) yield [zip(this.#labels, labelValues), item]
  }

  samples(valueOf: (item: T) => number): MetricValue<string>[] {
    return Array.from(this.entries(), ([labels, item]) => ({ value: valueOf(item), labels }))
  }
}

/** Dashboards query the median as 0.50 (Kafka exporters) or as 0.5 (other exporters), so both are exposed. */
function textsOf(quantile: number): readonly string[] {
  return quantile === 0.5 ? ['0.5', '0.50'] : [String(quantile)]
}

function* summaryValues(
  spec: MetricSpec<string> & { readonly quantiles: readonly number[] },
  family: Children<DecayingHistogram>,
): Iterable<MetricValue<string> & { metricName?: string }> {
  for (const [labels, histogram] of family.entries()) {
    const quantiles = histogram.quantiles(spec.quantiles)
    for (const [index, quantile] of spec.quantiles.entries()) {
      for (const text of textsOf(quantile)) yield { value: quantiles[index]!, labels: { ...labels, quantile: text } }
    }
    yield { metricName: `${spec.name}_sum`, value: histogram.sum, labels }
    yield { metricName: `${spec.name}_count`, value: histogram.count, labels }
  }
}

function labelled(spec: MetricSpec<string>, samples: Iterable<GaugeSample>): MetricValue<string>[] {
  return Array.from(samples, ([value, ...labelValues]) => ({ value, labels: zip(spec.labels ?? [], labelValues) }))
}

function zip(names: readonly string[], values: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.map((name, index) => [name, values[index]!]))
}

type Kind = 'counter' | 'gauge' | 'summary' | 'untyped'

/**
 * Registers a minimal metric object. prom-client reads values only through `get`, so its metric classes are not needed.
 */
function register(registry: Registry, spec: MetricSpec<string>, type: Kind, values: () => MetricValue<string>[]): void {
  const described = { name: spec.name, help: spec.help, type, aggregator: 'sum' as const }
  const metric = {
    name: spec.name,
    get: (): Promise<MetricObjectWithValues<MetricValue<string>>> =>
      Promise.resolve({ ...described, values: values() } as unknown as MetricObjectWithValues<MetricValue<string>>),
    reset: () => {},
  }
  registry.registerMetric(metric as unknown as Parameters<Registry['registerMetric']>[0])
}
