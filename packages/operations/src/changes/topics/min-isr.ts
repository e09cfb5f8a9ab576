import type { Effect } from '../plan.ts'

/** A leader limits `min.insync.replicas` to the number of replicas, so a higher value does not stop all writes. */
export function minIsrEffects(
  topic: string,
  configs: Readonly<Record<string, string | null>>,
  replicationFactor: number | null,
): readonly Effect[] {
  const minIsr = Number(configs['min.insync.replicas'] ?? 0)
  if (replicationFactor === null || replicationFactor < 1 || !(minIsr > replicationFactor)) return []
  const result =
    replicationFactor === 1
      ? 'Writes with acks=all are stored on only one replica.'
      : 'Writes with acks=all fail with NOT_ENOUGH_REPLICAS while any replica is out of sync, as in a rolling restart.'
  const text = `Topic ${topic} has replication factor ${replicationFactor}, so min.insync.replicas=${minIsr} acts as ${replicationFactor}. ${result}`
  return [{ kind: 'affects', text }]
}
