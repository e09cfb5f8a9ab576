export { runScript } from './datadriven.ts'
export type { ScriptCommand } from './datadriven.ts'
export { VirtualScheduler } from './virtual-scheduler.ts'
export type { Allocation } from './memory-space.ts'
export { MemoryFileSystem } from './memory-file-system.ts'
export type { FileFault } from './file-faults.ts'
export { MemoryKeyValueStore } from './memory-key-value-store.ts'
export { MemoryObjectStore, PERFECT_STORE } from './memory-object-store.ts'
export type { MemoryObjectStoreOptions, ObjectStoreFaults, StoreOperation } from './memory-object-store.ts'
/** Simulated hosts, processes and network links. */
export type { CpuCost } from './machines/cpu.ts'
export { Network } from './machines/network.ts'
export type { Connection, ConnectionEvents } from './machines/network.ts'
export { SimulatedProcess } from './machines/process.ts'
export { ProcessFileSystem } from './machines/process-file-system.ts'
export type { DiskEvents } from './machines/process-file-system.ts'
export type { Universe } from './machines/universe.ts'
export { chosenSeeds } from './chosen-seeds.ts'
export { freePorts } from './free-ports.ts'
export { PERFECT_NETWORK, SimulatedNetwork } from './simulated-network.ts'
export type { NetworkFaults } from './simulated-network.ts'
export { keyValueStoreConformance } from './conformance/key-value-store.ts'
export { objectStoreConformance } from './conformance/object-store.ts'
export type { ObjectStoreFixture } from './conformance/object-store.ts'
export { canarySecrets } from './secrets/marked-secrets.ts'
export { SecretWatch } from './secrets/secret-watch.ts'
export { secretsIn } from './secrets/secrets-in.ts'
export {
  revokingCaCertificate,
  strictCertificates,
  testCrl,
  testCaCertificate,
  testCertificates,
} from './test-certificates.ts'
export type { TestCertificate } from './test-certificates.ts'
export { OddAuthority } from './odd-certificates.ts'
export type { OddWish } from './odd-certificates.ts'
export { topicDefaults } from './topic-defaults.ts'
