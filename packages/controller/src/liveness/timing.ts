/**
 * The times of silent host detection, in milliseconds. The safety of leases depends on all nodes using the same
 * `VOTER_LEASE_MS` and `SILENCE_MS_MIN`, so they are part of the protocol and not settings.
 */
export const PING_INTERVAL_MS = 500
/** A broker holds its voter lease for this long after it sent a ping that a majority answered. */
export const VOTER_LEASE_MS = 750
/** The silence that a majority must have observed together. As with the other leases, half allows for clock drift. */
export const SILENCE_MS_MIN = 2 * VOTER_LEASE_MS
/** The silence after which a node is lost even if its host answers probes. A pause below 3 s never reaches it. */
export const UNRESPONSIVE_MS = 3_000 + PING_INTERVAL_MS
/** A broker that is farther from the voters could not renew the lease in time, so it does not accept one. */
export const ROUND_TRIP_MS_MAX = 150
/** A node that has sent nothing for this long has missed a ping. */
export const OVERDUE_MS = 700
/** The pauses before the probes of an overdue node. There are several, because a single packet may be lost. */
export const PROBE_DELAYS_MS: readonly number[] = [0, 100, 200]
/** With fewer voters, a single broken link would be enough evidence. */
export const VOTERS_MIN = 3
