/** For example `orders: 0, 1; payments: 2`. */
export function formatPartitions(partitions: readonly { topic: string; partition: number }[]): string {
  const topics = [...Map.groupBy(partitions, ({ topic }) => topic)]
  const numbersOf = (ofTopic: typeof partitions) => ofTopic.map(({ partition }) => partition).sort((a, b) => a - b)
  return topics.map(([topic, ofTopic]) => `${topic}: ${numbersOf(ofTopic).join(', ')}`).join('; ') || '–'
}
