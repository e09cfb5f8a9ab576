import { Notice } from './notice.tsx'

/** `omitted` names the data that the page lacks. */
export function UnreachableBrokers({ ids = [], omitted }: { ids: readonly number[] | undefined; omitted: string }) {
  const brokers = `${ids.length === 1 ? 'Broker' : 'Brokers'} ${ids.join(', ')}`
  return ids.length > 0 && <Notice tone="warning" title={`${brokers} did not respond, so ${omitted} are missing.`} />
}
