// The benchmarks and scenarios: name, program in test-cluster/, description. Each program's header lists its options.
export const programs = {
  bench: [
    ['load', 'bench/main.ts', 'throughput, latency, CPU and memory of a running cluster (the default)'],
    ['apply', 'bench/apply.ts', 'kavka apply with 1,000 topics and 5,000 ACLs'],
    ['records', 'bench/records/main.ts', 'the CPU time per record of the commands, the console and the REST Proxy'],
    ['compare', 'bench/compare.ts', 'Apache Kafka and Kavka alternately, under the same load'],
    ['features', 'bench/features/main.ts', 'every feature beside Apache Kafka or a limit, sorted by the gap'],
    ['clients', 'bench/clients/main.ts', "the CPU time of both forms of Kavka's client and of three other clients"],
    [
      'large-cluster',
      'bench/large-cluster/main.ts',
      'monitoring and a rolling restart of a large cluster, beside Kafka',
    ],
    ['metadata', 'bench/large-metadata/main.ts', 'the controller with the metadata of a very large cluster'],
    ['overload', 'bench/overload/main.ts', 'Kavka and Apache Kafka at up to five times their capacity'],
    ['processes', 'bench/host-processes.ts', 'one broker process per host compared with two'],
    ['sick-nodes', 'bench/sick-nodes/main.ts', 'Kavka and Apache Kafka with eight faults on one of three nodes'],
    ['streams', 'bench/streams/main.ts', 'the CPU time and memory of kavka/streams and Kafka Streams'],
    ['year', 'bench/year/main.ts', 'memory and disk growth of two nodes in a year of virtual time'],
  ],
  scenario: [
    [
      'alerts',
      'scenarios/alerts/main.ts',
      'checks the alert rules with Prometheus under real faults (about 10 minutes)',
    ],
    ['compose', 'scenarios/compose/main.ts', 'builds the image and runs kavka chaos --compose (needs root)'],
    ['kill', 'scenarios/kill/main.ts', 'kills random nodes under load and reports each write outage'],
    [
      'kubernetes',
      'scenarios/kubernetes/main.ts',
      'repairs Helm mistakes and runs chaos tests on a private Kubernetes',
    ],
    ['link-from-kafka', 'scenarios/link-from-kafka/main.ts', 'migrates from Apache Kafka 4.3 and 2.1 and returns'],
    [
      'link-sequences',
      'simulation/link/sequences/main.ts',
      'simulates random sequences of events in a linked partition',
    ],
    ['memory-limit', 'scenarios/memory-limit/main.ts', 'Fills a node with 512 MiB until it rejects each resource'],
    ['platforms', 'scenarios/platforms/main.ts', 'runs the installed package on Node.js 26.0, musl and arm64'],
    ['quorum', 'scenarios/quorum/main.ts', 'adds, removes and replaces controllers'],
    [
      'rehearsal',
      'scenarios/rehearsal/main.ts',
      'runs a production setup through an upgrade and faults (90 minutes, root)',
    ],
    ['secure', 'scenarios/secure/main.ts', 'enables TLS and SASL and rotates credentials under load'],
    [
      'silent',
      'scenarios/silent-host/main.ts',
      'disconnects hosts and checks failover times and false alarms (needs root)',
    ],
    ['streams-backlog', 'scenarios/streams/backlog.ts', 'checks that kavka/streams is exact on a week of orders'],
    ['streams', 'scenarios/streams/main.ts', 'checks that kavka/streams stays exact while instances and brokers fail'],
    ['upgrade', 'scenarios/upgrade/main.ts', 'upgrades from the latest release under load, and rolls back'],
  ],
}
