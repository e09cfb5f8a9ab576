/** Reports the logs of leaderless partitions, so that the controller can compare them (unclean recovery, KIP-966). */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { NodeId, ReportReplicaLogsRequest, ReportReplicaLogsResponse } from '@kavka/protocol'
import type { Partition } from '../partition/partition.ts'
import { ControllerRequests } from './controller-requests.ts'
import type { ControllerRequestsDependencies, ControllerRequestsOptions } from './controller-requests.ts'

export interface LogReportsDependencies extends ControllerRequestsDependencies {
  readonly brokerEpoch: () => number
}

const REPORTS_PER_REQUEST_MAX = 5_000

export class LogReports {
  readonly #localId: NodeId
  readonly #brokerEpoch: () => number
  readonly #requests: ControllerRequests<Partition, ReportReplicaLogsResponse>
  /** The leaderless partitions, each with its latest report as text. */
  readonly #leaderless = new Map<Partition, string>()
  readonly #unsent = new Set<Partition>()

  constructor(options: ControllerRequestsOptions, dependencies: LogReportsDependencies) {
    this.#localId = options.localId
    this.#brokerEpoch = dependencies.brokerEpoch
    this.#requests = new ControllerRequests(
      options,
      {
        apiKey: ApiKey.ReportReplicaLogs,
        apiVersion: 0,
        isWaiting: () => this.#unsent.size > 0,
        take: () => this.#take(),
        bodyFor: (partitions) => this.#requestFor(partitions),
        answered: (partitions, { errorCode }) => {
          if (errorCode === ErrorCode.NONE) return 'done'
          this.#putBack(partitions)
          return 'again'
        },
        unanswered: (partitions) => this.#putBack(partitions),
      },
      dependencies,
    )
  }

  /** Sends a report if the partition has no leader and the report differs from the previous one. */
  review(partition: Partition): void {
    if (partition.leaderId !== null) return this.forget(partition)
    const text = JSON.stringify(partition.integrity.logReport)
    if (this.#leaderless.get(partition) === text) return
    this.#leaderless.set(partition, text)
    this.#unsent.add(partition)
    this.#requests.request()
  }

  /** Call it when the active controller or this broker's epoch has changed. */
  resendAll(): void {
    this.#putBack(this.#leaderless.keys())
    if (this.#unsent.size > 0) this.#requests.request()
  }

  forget(partition: Partition): void {
    this.#leaderless.delete(partition)
    this.#unsent.delete(partition)
  }

  stop(): void {
    this.#requests.stop()
  }

  #take(): Partition[] {
    const partitions = [...this.#unsent].slice(0, REPORTS_PER_REQUEST_MAX)
    for (const partition of partitions) this.#unsent.delete(partition)
    return partitions
  }

  #requestFor(partitions: readonly Partition[]): ReportReplicaLogsRequest {
    const replicaLogs = partitions.map(({ integrity }) => integrity.logReport)
    return { brokerId: this.#localId, brokerEpoch: this.#brokerEpoch(), replicaLogs }
  }

  #putBack(partitions: Iterable<Partition>): void {
    for (const partition of partitions) if (this.#leaderless.has(partition)) this.#unsent.add(partition)
  }
}
