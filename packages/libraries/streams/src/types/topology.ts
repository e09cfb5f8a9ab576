/** The result of `StreamsBuilder.build()`. Pass it to `KafkaStreams` or `TopologyTestDriver`. */
export interface Topology {
  /** Lists the subtopologies with their operators, topics and stores. Internal topics lack the application ID. */
  describe(): string
}
