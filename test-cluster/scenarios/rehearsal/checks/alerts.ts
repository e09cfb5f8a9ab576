/** Each alert must belong to a fault, and each lasting fault must raise one. */

/** The time from a fault's start until the cluster is healthy again. */
export interface Incident {
  readonly description: string
  readonly fromMs: number
  readonly toMs: number
  /** A lasting fault must raise this alert. Null for a brief fault and for planned work. */
  readonly mustRaise: string | null
  readonly mayRaise: readonly string[]
}

export interface FiredAlert {
  readonly name: string
  readonly summary: string
  readonly atMs: number
}

/** Prometheus sees a recovery one scrape and one evaluation later, and one rule looks back for a minute. */
const DETECTION_DELAY_MS = 90_000

/** The rule holds a prediction for an hour, and the prediction looks back for a quarter of an hour. */
const HOLD_MS: Readonly<Record<string, number>> = { KafkaDiskFillsUp: 75 * 60_000 }

function alertsOf<Alert extends Omit<FiredAlert, 'summary'>>(incident: Incident, alerts: readonly Alert[]): Alert[] {
  const { fromMs, toMs } = incident
  return alerts.filter(({ name, atMs }) => atMs >= fromMs && atMs <= toMs + DETECTION_DELAY_MS + (HOLD_MS[name] ?? 0))
}

/** Returns the firing alerts that should have ended. Call it after the rest that follows an incident. */
export function overdueAlerts(incidents: readonly Incident[], firing: readonly string[], atMs: number): string[] {
  const isHeld = (name: string): boolean =>
    name in HOLD_MS &&
    incidents.some((one) => one.mayRaise.includes(name) && alertsOf(one, [{ name, atMs }]).length > 0)
  return firing.filter((name) => !isHeld(name))
}

export function compareAlerts(incidents: readonly Incident[], alerts: readonly FiredAlert[]): string[] {
  const explained = new Set(
    incidents.flatMap((incident) => alertsOf(incident, alerts).filter(({ name }) => incident.mayRaise.includes(name))),
  )
  const isSilent = (incident: Incident): boolean =>
    incident.mustRaise !== null && !alertsOf(incident, alerts).some(({ name }) => name === incident.mustRaise)
  return [
    ...alerts
      .filter((alert) => !explained.has(alert))
      .map(
        ({ name, summary, atMs }) => `${name} fired at ${new Date(atMs).toISOString()} without its fault: ${summary}`,
      ),
    ...incidents.filter(isSilent).map(({ description, mustRaise }) => `${description} did not raise ${mustRaise}`),
  ]
}
