/** The limits that the brokers' measurements and the controller's rule share, in milliseconds. */

export const VITALS_INTERVAL_MS = 250
/** From this stall on, a broker reports each measurement at once. Its peers' stalls are then known in time. */
export const SUSPECT_STALL_MS = 1_000
export const STALL_MS = 2_000
export const SLOW_SYNC_MS = 100
export const SLOW_LOOP_MS = 50
/** A sync and its callback take several event-loop ticks, so a late event loop makes a healthy disk look slow. */
export const TICKS_PER_SYNC = 5
