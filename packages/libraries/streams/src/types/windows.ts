/** Create it with `TimeWindows.of`. All durations are milliseconds. */
export interface TimeWindows {
  readonly kind: 'time'
  readonly size: number
  readonly advance: number
  readonly grace: number
  /** Set if no `grace` was given. */
  readonly hasDefaultGrace?: boolean
}

/** Create it with `SessionWindows.of`. */
export interface SessionWindows {
  readonly kind: 'session'
  readonly gap: number
  readonly grace: number
  /** Set if no `grace` was given. */
  readonly hasDefaultGrace?: boolean
}

/** Create it with `JoinWindows.of`. A record at time t matches other records from t - before to t + after. */
export interface JoinWindows {
  readonly kind: 'join'
  readonly before: number
  readonly after: number
  readonly grace: number
  /** Set if no `grace` was given. */
  readonly hasDefaultGrace?: boolean
}
