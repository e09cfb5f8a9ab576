// The nodes dashboard: resource use and controller quorum state.
import { series } from './panels.mjs'

const here = '{job="$job", namespace="$namespace", instance=~"$instance"}'
const of = (name) => `${name}${here}`
const perSecond = (name) => `rate(${of(name)}[$__rate_interval])`

export const nodes = {
  file: 'nodes',
  title: 'Kavka: nodes',
  description: 'CPU, memory, disk use and controller quorum state of each node.',
  variables: ['job', 'namespace', 'instance'],
  rows: [
    [
      'Process',
      [
        series('CPU', 'percentunit', [[perSecond('process_cpu_seconds_total')]]),
        series('Resident memory', 'bytes', [[of('process_resident_memory_bytes')]]),
        series('Heap used', 'bytes', [[of('nodejs_heap_size_used_bytes')]]),
        series('Event loop lag (p99)', 's', [[of('nodejs_eventloop_lag_p99_seconds')]]),
        series('Garbage collection time', 'percentunit', [
          [`sum by (instance, process) (${perSecond('nodejs_gc_duration_seconds_sum')})`],
        ]),
        series('Open file descriptors', 'short', [
          [of('process_open_fds')],
          [of('process_max_fds'), '{{instance}} {{process}} limit'],
        ]),
      ],
    ],
    [
      'Disk',
      [
        series('Free disk space', 'bytes', [[of('kavka_log_directory_usable_bytes'), '{{instance}} {{directory}}']]),
        series('Log size', 'bytes', [[`sum by (instance, process) (${of('kafka_log_log_size')})`]]),
        series('Disk writes', 'Bps', [[perSecond('kafka_server_kafkaserver_linux_disk_write_bytes')]]),
        series('Disk reads', 'Bps', [[perSecond('kafka_server_kafkaserver_linux_disk_read_bytes')]]),
      ],
    ],
    [
      'Controller quorum',
      [
        series('Quorum epoch (increases with each election)', 'short', [
          [of('kafka_server_raftmetrics_current_epoch')],
        ]),
        series('Metadata record rate', 'cps', [[perSecond('kafka_server_raftmetrics_log_end_offset')]]),
        series('Metadata lag (records)', 'short', [
          [
            `${of('kafka_server_raftmetrics_high_watermark')} - 1 - on (job, instance, process) ${of('kafka_server_brokermetadatametrics_last_applied_record_offset')}`,
          ],
        ]),
      ],
    ],
  ],
}
