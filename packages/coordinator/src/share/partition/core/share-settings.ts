/** The effective settings of a share group. They can change at run time. */
export interface ShareSettings {
  /** `share.delivery.count.limit`: a record is archived after this many failed deliveries. May be Infinity. */
  readonly deliveryCountMax: number
  /** `share.partition.max.record.locks`: the limit on in-flight records per partition. */
  readonly recordLocksMax: number
  /** `share.record.lock.duration.ms`. */
  readonly lockDurationMs: number
}
