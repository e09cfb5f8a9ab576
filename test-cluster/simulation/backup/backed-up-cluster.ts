/** A simulated cluster with a backup, for scripted tests. Each published point is checked for its objects. */
import { ApiKey } from '@kavka/protocol'
import type {
  CreateRestorePointResponse,
  DescribeBackupResponse,
  RestoreBackupRequest,
  RestoreBackupResponse,
  Uuid,
} from '@kavka/protocol'
import { Commands } from '../operator/commands.ts'
import { playScenario, Position, TIERED, TieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredClusterOptions } from '../tiering/tiered-cluster.ts'
import { PointChecks } from './point-checks.ts'
import { committedRecords } from './record-history.ts'
import type { PlainRecord } from './record-history.ts'
import { RestoreClient } from './restore-client.ts'
import type { StoredPoint } from './stored-point.ts'

export const EXPIRE_AT_ONCE = { 'kavka.backup.retention.ms': '0' }
/** Two batches fill a segment. */
const SEGMENT_BYTES = 2_500

export function withBackedUpCluster(
  options: TieredClusterOptions,
  scenario: (cluster: BackedUpCluster) => Promise<void>,
): Promise<void> {
  return playScenario(new BackedUpCluster(options), scenario)
}

export class BackedUpCluster extends TieredCluster {
  readonly points = new PointChecks(this.cluster)
  readonly restorer = new RestoreClient(this.client)
  readonly commands = new Commands(this.client.address, this.client.process, this.cluster)
  readonly #generation: number

  constructor(options: TieredClusterOptions) {
    super({
      segmentBytes: SEGMENT_BYTES,
      ...options,
      properties: { 'kavka.backup.enable': 'true', ...options.properties },
    })
    this.#generation = options.generation ?? 0
  }

  /** Starts an empty cluster with the same bucket. This one keeps running. */
  async successor(options: TieredClusterOptions = {}): Promise<BackedUpCluster> {
    const next = new BackedUpCluster({ ...options, world: this.world, generation: this.#generation + 1 })
    await next.heal()
    return next
  }

  /** Repeats a request to node 1 until its response has no error code at any depth. */
  async succeed<Response extends object>(api: keyof typeof ApiKey, version: number, body: object): Promise<Response> {
    let response: Response | undefined
    const isDone = async (): Promise<boolean> => {
      response = await this.ask<Response>(1, ApiKey[api], version, body)
      return !/rrorCode":[^0]/.test(JSON.stringify(response))
    }
    await this.until(isDone).catch((cause: unknown) => {
      throw new Error(`${api} failed: ${JSON.stringify(response)}`, { cause })
    })
    return response!
  }

  async fill(
    topic: string,
    count: number,
    settings: Readonly<Record<string, string>> = {},
    replicas = [1],
  ): Promise<void> {
    await this.createTopic(topic, settings, replicas)
    await this.produce(topic, count)
    if (settings === TIERED) await this.untilRemote(topic)
  }

  async trim(name: string, offset: number): Promise<void> {
    await this.succeed('DeleteRecords', 2, {
      topics: [{ name, partitions: [{ partitionIndex: 0, offset }] }],
      timeoutMs: 5_000,
    })
  }

  async createPoint(full = false): Promise<StoredPoint> {
    for (let minSequence = -1; ;) {
      const response = await this.succeed<CreateRestorePointResponse>('CreateRestorePoint', 0, { minSequence, full })
      if (response.point !== null) return this.points.published.find(({ timeMs }) => timeMs === response.point!.timeMs)!
      minSequence = response.minSequence
    }
  }

  async beginRestore(options: Partial<RestoreBackupRequest> = {}): Promise<Uuid> {
    return (await this.succeed<RestoreBackupResponse>('RestoreBackup', 0, this.restorer.newRequest(options))).restoreId
  }

  async restore(options: Partial<RestoreBackupRequest> = {}): Promise<void> {
    await this.beginRestore(options)
    await this.untilRestored()
  }

  untilRestored(): Promise<void> {
    return this.until(() => [...this.hosts.image.restores.byId.values()].every(({ state }) => state === 'complete'))
  }

  /** Waits until `point` is the oldest one. */
  untilOldest(point: StoredPoint): Promise<void> {
    return this.until(() => this.points.backup!.firstSequence === point.sequence)
  }

  status(): Promise<DescribeBackupResponse> {
    return this.succeed('DescribeBackup', 0, {})
  }

  /** The offsets of the records that a `read_committed` consumer gets. */
  async consume(topic: string): Promise<number[]> {
    const { records } = await this.restorer.read({ topic, partition: 0 }, await this.offsetAt(topic, Position.earliest))
    return records.map(({ offset }) => offset)
  }

  keysWith(part: string): string[] {
    return this.bucket.keys().filter((key) => key.includes(part))
  }
}

export function recordsIn({ logs }: StoredPoint, topic: string): PlainRecord[] {
  return committedRecords(logs.find((log) => log.topic === topic)!)
}
