/** Mutants of the traffic between nodes: wrong values on the wire, and peers with a wrong identity. */
import type { Mutant } from './mutant.ts'

const TRANSPORT = 'packages/transport/src'

export const transportMutants: readonly Mutant[] = [
  {
    name: 'a follower reports its fetch offset as durable',
    file: `${TRANSPORT}/replication/frame-codec.ts`,
    find: 'at + 36, position.durableEndOffset',
    replace: 'at + 36, position.fetchOffset',
    test: `${TRANSPORT}/replication/frame-codec.test.ts`,
    title: 'match the layout in replication.proto',
  },
  {
    name: 'a leader sends its log end offset as the high watermark',
    file: `${TRANSPORT}/replication/frame-codec.ts`,
    find: 'start + 35, partition.highWatermark',
    replace: 'start + 35, partition.logEndOffset',
    test: `${TRANSPORT}/replication/frame-codec.test.ts`,
    title: 'match the layout in replication.proto',
  },
  {
    name: 'a follower does not decode the diverging epoch',
    file: `${TRANSPORT}/replication/frame-codec.ts`,
    find: 'readDivergence(bytes, start + LEADER_PARTITION_BYTES)',
    replace: 'null',
    test: `${TRANSPORT}/replication/frame-codec.test.ts`,
    title: "decode with each partition's records as one view of the frame",
  },
  {
    name: 'a rejected vote is decoded as granted',
    file: `${TRANSPORT}/quorum/raft-message-codec.ts`,
    find: 'granted: value.granted',
    replace: 'granted: true',
    test: `${TRANSPORT}/quorum/raft-message-codec.test.ts`,
    title: 'vote-response',
  },
  {
    name: 'a node accepts a peer of another cluster',
    file: `${TRANSPORT}/call-headers.ts`,
    find: 'callerClusterId !== encodeURIComponent(clusterId)',
    replace: 'false',
    test: `${TRANSPORT}/replication/replication-transport.test.ts`,
    title: 'a follower that expects another cluster is rejected',
  },
  {
    name: 'an authenticated node replicates as another node',
    file: `${TRANSPORT}/replication/serve-follower.ts`,
    find: 'isImpostor(this.#socket, admission.value.nodeId)',
    replace: 'false',
    test: `${TRANSPORT}/replication/replication-transport.test.ts`,
    title: 'a follower must claim the node ID that it authenticated with',
  },
  {
    name: 'an authenticated node calls the controller as another node',
    file: `${TRANSPORT}/guarded-server.ts`,
    find: 'isImpostor(stream.session!.socket, claimedNodeId(headers))',
    replace: 'false',
    test: `${TRANSPORT}/controller/controller-channel.test.ts`,
    title: 'a broker must claim the node ID that it authenticated with',
  },
]
