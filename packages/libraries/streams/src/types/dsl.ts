import type {
  AsyncOptions,
  EmitOptions,
  GlobalJoinOptions,
  GlobalTableOptions,
  GroupOptions,
  OptionalStoreOptions,
  RepartitionOptions,
  RoutingOptions,
  SinkOptions,
  StoreOptions,
  StreamJoinOptions,
  TableJoinOptions,
  WindowStoreOptions,
} from './options.ts'
import type { ProcessOptions, Processor } from './processor.ts'
import type { StreamRecord, Windowed } from './record.ts'
import type { JoinWindows, SessionWindows, TimeWindows } from './windows.ts'

/** Operators turn an undefined key or value into null. */
export type Defined<T> = T extends undefined ? null : T

export interface KStream<K, V> {
  filter<W extends V>(predicate: (key: K, value: V) => value is W): KStream<K, W>
  filter<L extends K>(predicate: (key: K, value: V) => key is L): KStream<L, V>
  filter(predicate: (key: K, value: V) => boolean): KStream<K, V>
  map<L, W>(mapper: (key: K, value: V) => readonly [L, W]): KStream<Defined<L>, Defined<W>>
  mapValues<W>(mapper: (value: V, key: K) => W): KStream<K, Defined<W>>
  /** Runs calls concurrently and keeps the order. A commit waits for them. After a failover, a call can repeat. */
  mapValuesAsync<W>(mapper: (value: V, key: K) => PromiseLike<W>, options?: AsyncOptions): KStream<K, Defined<W>>
  flatMap<L, W>(mapper: (key: K, value: V) => Iterable<readonly [L, W]>): KStream<Defined<L>, Defined<W>>
  flatMapValues<W>(mapper: (value: V, key: K) => Iterable<W>): KStream<K, Defined<W>>
  selectKey<L>(mapper: (key: K, value: V) => L): KStream<Defined<L>, V>
  peek(action: (key: K, value: V) => void): KStream<K, V>
  /** Sends each record to the first branch whose predicate is true, or else to the branch `default`. */
  split<Name extends string>(
    branches: Record<Name, (key: K, value: V) => boolean>,
  ): Record<Name | 'default', KStream<K, V>>
  merge<L, W>(other: KStream<L, W>): KStream<K | L, V | W>
  /**
   * Aggregates, joins and `toTable` repartition automatically after a change of the key. `process` does not.
   * Records with a null key are dropped, unless a left join follows.
   */
  repartition(options: RepartitionOptions<K, V>): KStream<K, V>
  /** The result counts as having a changed key. */
  process<L = K, W = V>(processor: Processor<K, V, L, W>, options?: ProcessOptions): KStream<L, W>
  /** The callback chooses the topic of each record. The record fails if the topic does not exist. */
  to(
    topic: (key: K, value: V, record: Pick<StreamRecord<K, V>, 'timestamp' | 'headers'>) => string,
    options?: RoutingOptions<K, V>,
  ): void
  to(topic: string, options?: SinkOptions<K, V>): void
  toTable(options: StoreOptions<K, V>): KTable<NonNullable<K>, V | null>

  /** Aggregates drop records with a null key. */
  groupByKey(options?: GroupOptions<K, V>): KGroupedStream<NonNullable<K>, V>
  groupBy<L>(selector: (key: K, value: V) => L, options: GroupOptions<L, V>): KGroupedStream<NonNullable<L>, V>

  /** Joins drop stream records with a null value. Inner joins also drop those with a null key. */
  join<O, R>(
    table: KTable<NonNullable<K>, O | null>,
    joiner: (value: NonNullable<V>, other: NonNullable<O>, key: NonNullable<K>) => R,
    options?: TableJoinOptions<K, V>,
  ): KStream<NonNullable<K>, Defined<R>>
  join<L extends K | null, O, R>(
    stream: KStream<L, O | null>,
    joiner: (value: NonNullable<V>, other: NonNullable<O>, key: NonNullable<K>) => R,
    windows: JoinWindows,
    options: StreamJoinOptions<K, V, O>,
  ): KStream<NonNullable<K>, Defined<R>>
  /** `keySelector` returns the key of the row. The result keeps the key of the stream. */
  join<L, O, R>(
    table: GlobalKTable<L, O>,
    keySelector: (key: K, value: NonNullable<V>) => NoInfer<L> | null | undefined,
    joiner: (value: NonNullable<V>, other: NonNullable<O>, key: K) => R,
    options?: GlobalJoinOptions,
  ): KStream<K, Defined<R>>
  leftJoin<O, R>(
    table: KTable<NonNullable<K>, O | null>,
    joiner: (value: NonNullable<V>, other: O | null, key: K) => R,
    options?: TableJoinOptions<K, V>,
  ): KStream<K, Defined<R>>
  /** An unmatched record is emitted when its window closes. */
  leftJoin<L extends K | null, O, R>(
    stream: KStream<L, O | null>,
    joiner: (value: NonNullable<V>, other: O | null, key: K) => R,
    windows: JoinWindows,
    options: StreamJoinOptions<K, V, O>,
  ): KStream<K, Defined<R>>
  /** `keySelector` returns the key of the row. The result keeps the key of the stream. */
  leftJoin<L, O, R>(
    table: GlobalKTable<L, O>,
    keySelector: (key: K, value: NonNullable<V>) => NoInfer<L> | null | undefined,
    joiner: (value: NonNullable<V>, other: O | null, key: K) => R,
    options?: GlobalJoinOptions,
  ): KStream<K, Defined<R>>
  /** An unmatched record of either stream is emitted when its window closes. */
  outerJoin<L extends K | null, O, R>(
    stream: KStream<L, O | null>,
    joiner: (value: V | null, other: O | null, key: K | L) => R,
    windows: JoinWindows,
    options: StreamJoinOptions<K, V, O>,
  ): KStream<K | L, Defined<R>>
}

/** The result of `StreamsBuilder.globalTable()`. Pass it to `join` or `leftJoin` of a stream. */
export interface GlobalKTable<K, V> extends GlobalTableOptions<K, V> {
  readonly topic: string
}

/** `V` includes null if the table can emit tombstones. Callbacks are not called for tombstones. */
export interface KTable<K, V> {
  toStream(): KStream<K, V>
  /** A row that no longer matches becomes a tombstone. */
  filter(
    predicate: (key: K, value: NonNullable<V>) => boolean,
    options?: OptionalStoreOptions<K, V>,
  ): KTable<K, V | null>
  mapValues<W>(
    mapper: (value: NonNullable<V>, key: K) => W,
    options?: OptionalStoreOptions<K, W>,
  ): KTable<K, Defined<W> | Extract<V, null>>
  /** Both serdes are required. Rows for which the selector returns a null key or value are left out. */
  groupBy<L, W>(
    selector: (key: K, value: NonNullable<V>) => readonly [L, W],
    options: GroupOptions<L, W>,
  ): KGroupedTable<NonNullable<L>, NonNullable<W>>
  join<O, R>(
    other: KTable<K, O | null>,
    joiner: (value: NonNullable<V>, other: NonNullable<O>, key: K) => R,
    options?: OptionalStoreOptions<K, R>,
  ): KTable<K, Defined<R> | null>
  leftJoin<O, R>(
    other: KTable<K, O | null>,
    joiner: (value: NonNullable<V>, other: O | null, key: K) => R,
    options?: OptionalStoreOptions<K, R>,
  ): KTable<K, Defined<R> | null>
  /** The result has a row for each key of either table. */
  outerJoin<O, R>(
    other: KTable<K, O | null>,
    joiner: (value: V | null, other: O | null, key: K) => R,
    options?: OptionalStoreOptions<K, R>,
  ): KTable<K, Defined<R> | null>
}

/** Aggregates without windows drop null values. Windowed aggregates receive them, as in Kafka Streams. */
export interface KGroupedStream<K, V> {
  count(options: StoreOptions<K, number>): KTable<K, number>
  reduce(
    reducer: (aggregate: NonNullable<V>, value: NonNullable<V>) => NonNullable<V>,
    options: StoreOptions<K, V>,
  ): KTable<K, NonNullable<V>>
  /** If the aggregator returns null, the key is deleted. */
  aggregate<A>(
    initializer: () => A,
    aggregator: (key: K, value: NonNullable<V>, aggregate: NonNullable<A>) => A,
    options: StoreOptions<K, A>,
  ): KTable<K, A>
  windowedBy(windows: TimeWindows, options?: EmitOptions): TimeWindowedKStream<K, V>
  windowedBy(windows: SessionWindows, options?: EmitOptions): SessionWindowedKStream<K, V>
}

export interface TimeWindowedKStream<K, V> {
  count(options: WindowStoreOptions<K, number>): KTable<Windowed<K>, number>
  reduce(reducer: (aggregate: NonNullable<V>, value: V) => V, options: WindowStoreOptions<K, V>): KTable<Windowed<K>, V>
  aggregate<A>(
    initializer: () => A,
    aggregator: (key: K, value: V, aggregate: NonNullable<A>) => A,
    options: WindowStoreOptions<K, A>,
  ): KTable<Windowed<K>, A>
}

/** When sessions merge, the table emits a tombstone for each of the old ones. */
export interface SessionWindowedKStream<K, V> {
  count(options: WindowStoreOptions<K, number>): KTable<Windowed<K>, number | null>
  reduce(
    reducer: (aggregate: NonNullable<V>, value: V) => V,
    options: WindowStoreOptions<K, V>,
  ): KTable<Windowed<K>, V | null>
  aggregate<A>(
    initializer: () => A,
    aggregator: (key: K, value: V, aggregate: NonNullable<A>) => A,
    merger: (key: K, first: NonNullable<A>, second: NonNullable<A>) => A,
    options: WindowStoreOptions<K, A>,
  ): KTable<Windowed<K>, A | null>
}

/** An update of a row subtracts its old value, then adds the new one. */
export interface KGroupedTable<K, V> {
  count(options: StoreOptions<K, number>): KTable<K, number>
  reduce(
    adder: (aggregate: V, value: V) => V,
    subtractor: (aggregate: V, value: V) => V,
    options: StoreOptions<K, V>,
  ): KTable<K, V>
  aggregate<A>(
    initializer: () => A,
    adder: (key: K, value: V, aggregate: NonNullable<A>) => A,
    subtractor: (key: K, value: V, aggregate: NonNullable<A>) => A,
    options: StoreOptions<K, A>,
  ): KTable<K, A>
}
