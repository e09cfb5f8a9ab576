/** The causes for which a broker is degraded, and their wording in logs and health reports. */

export type DegradationCause = 'disk-hung' | 'disk-slow' | 'event-loop' | 'clock' | 'connections' | 'replication'

export interface Symptom {
  readonly cause: DegradationCause
  /** The measured value: milliseconds, or a number of connections. */
  readonly value: number
  /** The other ends of the stalled replication streams. */
  readonly peers: readonly number[]
}

export interface Degradation extends Symptom {
  /** A demoted broker hands over its leaderships and leaves each ISR that can spare it. */
  readonly isDemoted: boolean
}

export function describeSymptom({ cause, value, peers }: Symptom): string {
  switch (cause) {
    case 'disk-hung':
      return `a disk operation did not complete for ${value} ms`
    case 'disk-slow':
      return `its disk took ${value} ms per sync`
    case 'event-loop':
      return `its event loop was delayed by ${value} ms`
    case 'clock':
      return `its clock was ${Math.round(Math.abs(value) / 1000)} s ${value > 0 ? 'ahead of' : 'behind'} the majority`
    case 'connections':
      return `it reached its connection limit (clients not served: ${value})`
    case 'replication':
      return `replication between it and ${peers.length === 1 ? 'broker' : 'brokers'} ${peers.join(', ')} stalled for ${value} ms`
  }
}
