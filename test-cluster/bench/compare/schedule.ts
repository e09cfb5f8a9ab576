import type { Side } from './clusters/compared-cluster.ts'
import type { TlsProtocol } from './clusters/tls.ts'
import type { Measurement, Phase } from './measurement.ts'
import { resultKey } from './results-file.ts'

/** A sequence of measurements that one side runs in order, without interruption by another side. */
export interface Pass {
  readonly round: number
  readonly side: Side
  readonly nodes: number
  readonly securityProtocol: TlsProtocol | 'PLAINTEXT'
  readonly properties: Readonly<Record<string, string>>
  readonly hasLimitedDisk: boolean
  /**
   * `fresh` creates a cluster for this pass. `kept` uses the side's warm cluster, which runs until its last pass of
   * that kind.
   */
  readonly cluster: 'fresh' | 'kept'
  readonly measurements: readonly Measurement[]
}

const NODES = 3
const sides: readonly Side[] = ['kafka', 'kavka-released', 'kavka', 'kafka-quick-start']

/**
 * Returns the passes of all rounds, skipping the results in `done` (see `resultKey`). Sides alternate, so that host
 * drift affects them equally. Passes on fresh clusters come first, while nothing else is running. Passes on warm
 * clusters follow, since warming up a JVM takes gigabytes of traffic. Their even rounds reverse the order, which
 * halves the number of pauses.
 */
export function schedule(measurements: readonly Measurement[], rounds: number, done: ReadonlySet<string>): Pass[] {
  const of = (...phases: Phase[]): Measurement[] =>
    phases.flatMap((phase) => measurements.filter((one) => one.phase === phase))
  const warm = of('warm')
  const stages = [
    { cluster: 'fresh', together: [of('start', 'fresh')] },
    { cluster: 'fresh', together: of('own').map((one) => [one]) },
    ...[...new Set(warm.map(clusterKindOf))].flatMap((kind) =>
      [false, true].map((isLast) => {
        const group = warm.filter((one) => clusterKindOf(one) === kind && (one.runsLast ?? false) === isLast)
        return { cluster: 'kept', together: [group] } as const
      }),
    ),
  ] as const
  return stages
    .flatMap(({ cluster, together }) =>
      Array.from({ length: rounds }, (_, index) => index + 1).flatMap((round) =>
        together.flatMap((group) =>
          (cluster === 'kept' && round % 2 === 0 ? sides.toReversed() : sides).map((side): Pass => ({
            round,
            side,
            nodes: group[0]?.nodes ?? NODES,
            securityProtocol: group[0]?.securityProtocol ?? 'PLAINTEXT',
            properties: group[0]?.properties ?? {},
            hasLimitedDisk: group[0]?.hasLimitedDisk ?? false,
            cluster,
            measurements: group.filter(
              (one) => one.sides.includes(side) && !done.has(resultKey({ round, side, measurement: one.name })),
            ),
          })),
        ),
      ),
    )
    .filter((pass) => pass.measurements.length > 0)
}

/** Warm measurements of one kind share their clusters. */
export function clusterKindOf({
  hasLimitedDisk = false,
  securityProtocol = 'PLAINTEXT',
}: Partial<Pick<Pass, 'hasLimitedDisk' | 'securityProtocol'>>): string {
  return `${securityProtocol}${hasLimitedDisk ? ' on a limited disk' : ''}`
}
