/** A property of producers and consumers. `package-files/src/index.js` passes the cluster ID on to tracers. */
export function clusterIdProperty(read: () => string | null | undefined): object {
  return { [Symbol.for('kavka.clusterId')]: read }
}
