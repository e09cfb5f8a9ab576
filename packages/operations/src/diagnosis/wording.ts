/** Phrases that the verdicts share. */

const NAMES_MAX = 5
const PLAN_NAMES_MAX = 20

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

/** `broker 1`, or `brokers 1, 2`. */
export function numbered(noun: string, ids: readonly number[]): string {
  return `${noun}${ids.length === 1 ? '' : 's'} ${ids.join(', ')}`
}

/** `Broker 1 is`, or `Brokers 1, 2 are`. */
export function subject(noun: string, ids: readonly number[], singular = 'is', plural = 'are'): string {
  return `${numbered(noun, ids)} ${ids.length === 1 ? singular : plural}`
}

export function listed(names: readonly string[]): string {
  return `${names.slice(0, NAMES_MAX).join(', ')}${names.length > NAMES_MAX ? ', …' : ''}`
}

/** For a plan, whose reader decides by the names. */
export function enumerated(names: readonly string[]): string {
  const more = names.length - PLAN_NAMES_MAX
  return `${names.slice(0, PLAN_NAMES_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}

export function rateText(perSecond: number): string {
  return `${perSecond < 10 ? Number(perSecond.toFixed(1)) : Math.round(perSecond)} records/s`
}
