---
# Source: kavka/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop-kavka
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: kavka
      app.kubernetes.io/instance: shop
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: kafka}
        - {port: http}
    - ports:
        - {port: controller}
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: kavka
              app.kubernetes.io/instance: shop
---
# Source: kavka/templates/disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop-kavka
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: kavka
      app.kubernetes.io/instance: shop
---
# Source: kavka/templates/scaling.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-record
---
# Source: kavka/templates/service-account.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop-kavka
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
automountServiceAccountToken: false
---
# Source: kavka/templates/configmap.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-kavka
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
  annotations:
    checksum/values: 444ba9d0bba1d06edc25c4ba85377399c62d3e911c8684ff1897850efa04af09
data:
  controllers: "3"
  server.properties: |
    controller.listener.names=CONTROLLER
    default.replication.factor=3
    initial.broker.registration.timeout.ms=2147483647
    inter.broker.listener.name=PLAINTEXT
    kavka.http.port=8080
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
    log.dirs=/var/lib/kafka/data
    min.insync.replicas=2
    offsets.topic.replication.factor=3
    share.coordinator.state.topic.min.isr=2
    share.coordinator.state.topic.replication.factor=3
    transaction.state.log.min.isr=2
    transaction.state.log.replication.factor=3
  node-properties.mjs: |
    // Runs before a node starts. Derives the node-specific properties from the pod's name, its volume and the host's zone.
    import { existsSync, readFileSync, writeFileSync } from 'node:fs'
    import { request } from 'node:https'
    import { dirname } from 'node:path'
    
    const { POD_NAME, DOMAIN, CONTROLLERS, EXTERNAL_ADDRESSES, MACHINE, RACK_LABEL, STATE_FILE } = process.env
    /** Set if scaling is disabled. It comes from an immutable ConfigMap, so no upgrade changes it. */
    const { FIXED_CONTROLLERS } = process.env
    const [from, to] = process.argv.slice(2)
    const id = Number(POD_NAME.slice(POD_NAME.lastIndexOf('-') + 1))
    const isController = id < Number(FIXED_CONTROLLERS ?? CONTROLLERS)
    const external = EXTERNAL_ADDRESSES?.split(',')[id]
    
    const shared = readFileSync(from, 'utf8').trim()
    
    const own = {
      ...Object.fromEntries(Object.entries(quorum()).filter(([key]) => configured(key) === undefined)),
      'node.id': id,
      'process.roles': isController ? 'broker,controller' : 'broker',
      listeners: [
        'PLAINTEXT://:9092',
        ...(isController ? ['CONTROLLER://:9093'] : []),
        ...(external ? ['EXTERNAL://:9094'] : []),
      ],
      'advertised.listeners': [`PLAINTEXT://${POD_NAME}.${DOMAIN}:9092`, ...(external ? [`EXTERNAL://${external}`] : [])],
      ...(RACK_LABEL ? await rack() : {}),
    }
    writeFileSync(
      to,
      `${shared}\n${Object.entries(own)
        .map(([key, value]) => `${key}=${value}\n`)
        .join('')}`,
    )
    
    /** files/scale.mjs describes the state. Without one, the cluster is new or comes from an earlier chart. */
    function quorum() {
      const state = STATE_FILE && existsSync(STATE_FILE) ? JSON.parse(readFileSync(STATE_FILE, 'utf8')) : null
      const controllers = Number(FIXED_CONTROLLERS ?? readFileSync(`${dirname(from)}/controllers`, 'utf8'))
      const staticControllers = state?.staticControllers ?? controllers
      const directory = configured('metadata.log.dir') ?? configured('log.dirs').split(',')[0]
      const isDynamic = state?.isDynamic || existsSync(`${directory}/dynamic-quorum.properties`)
      const isGrowing = controllers > staticControllers || (isController && id >= staticControllers)
      const voters = addresses(staticControllers).map((address, voter) => `${voter}@${address}`)
      return {
        // The cluster ID of a static quorum is derived from this list, so the list must never change.
        ...(!isDynamic && { 'controller.quorum.voters': voters }),
        ...((isDynamic || isGrowing) && { 'controller.quorum.bootstrap.servers': addresses(controllers) }),
        // A voter that has lost its volume replaces itself.
        ...(isDynamic && isController && { 'controller.quorum.auto.join.enable': true }),
        ...(state !== null && { 'kavka.cluster.creation.enable': false }),
      }
    }
    
    function addresses(count) {
      const name = POD_NAME.slice(0, POD_NAME.lastIndexOf('-'))
      return Array.from({ length: count }, (_, ordinal) => `${name}-${ordinal}.${DOMAIN}:9093`)
    }
    
    function configured(key) {
      const line = shared.split('\n').find((one) => one.startsWith(`${key}=`))
      return line?.slice(key.length + 1)
    }
    
    /** If the Kubernetes API is unavailable, the node starts without a rack instead of failing. */
    async function rack() {
      try {
        const { metadata } = await machine()
        const zone = metadata.labels?.[RACK_LABEL]
        if (zone === undefined) console.log(`${MACHINE} has no label ${RACK_LABEL}: this node has no rack`)
        return zone === undefined ? {} : { 'broker.rack': zone }
      } catch ({ message }) {
        console.error(`The zone of ${MACHINE} is unknown, so this node has no rack until it is started again: ${message}`)
        return {}
      }
    }
    
    function machine() {
      const secrets = '/var/run/secrets/kubernetes.io/serviceaccount'
      const options = {
        ca: readFileSync(`${secrets}/ca.crt`),
        headers: { authorization: `Bearer ${readFileSync(`${secrets}/token`, 'utf8')}` },
        timeout: 10_000,
      }
      return new Promise((resolve, reject) => {
        const asked = request(`https://kubernetes.default.svc/api/v1/nodes/${MACHINE}`, options, async (response) => {
          const text = Buffer.concat(await response.toArray()).toString()
          if (response.statusCode === 200) resolve(JSON.parse(text))
          else reject(new Error(`Kubernetes answered ${response.statusCode}`))
        })
        asked
          .on('timeout', () => asked.destroy(new Error('Kubernetes did not answer within 10 s')))
          .on('error', reject)
          .end()
      })
    }
---
# Source: kavka/templates/scaling.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-record
data:
  scale.mjs: |
    // Runs in the chart's Jobs. `before` and `after` surround each upgrade and rollback; `record` follows the installation.
    // An upgrade that keeps the size never connects to the cluster, so it needs no credentials and can repair an outage.
    //
    // The ConfigMap NAME-state holds the facts that no revision of the release knows. It exists once the cluster does.
    //   staticControllers  the length of the original voter list, from which the cluster ID is derived
    //   isDynamic          the voters are stored in the metadata log
    //   pending            a change of size has started; it lists the steps that `after` must run
    import { spawnSync } from 'node:child_process'
    import { setTimeout as sleep } from 'node:timers/promises'
    import { controllersOf, kubernetes, podPath, problemOf, STATEFUL_SET } from './kubernetes-api.mjs'
    
    const { NAME, NAMESPACE, BROKERS, CLIENT_CONFIG, VALUES_CHECKSUM } = process.env
    const nodes = Number(process.env.NODES)
    const controllers = Number(process.env.CONTROLLERS)
    const processes = Number(process.env.PROCESSES)
    /** 0 if the chart must leave the replication factor alone. */
    const replicationFactor = Number(process.env.REPLICATION_FACTOR)
    const CONFIG = `/api/v1/namespaces/${NAMESPACE}/configmaps/${NAME}`
    const STATE = `${CONFIG}-state`
    /** The distance between the broker IDs of one pod (kavka.processes). */
    const ID_STEP = 1_000
    const POLL_MS = 1_000
    const VOTER_ATTEMPTS = 5
    
    /** The last description of what the Job waits for, or null if it is not waiting. */
    let waitingFor = null
    
    try {
      await { record, before, after }[process.argv[2]]()
    } catch ({ message, isRevoked }) {
      console.error(isRevoked ? abandonedMessage(message) : message)
      process.exitCode = 1
    }
    
    async function record() {
      const set = await statefulSetWhen('a node is ready', ({ status }) => status.readyReplicas > 0)
      if ((await readState()) === null) await writeState(set, { staticControllers: await controllersOf(set) })
    }
    
    /** Removes the surplus brokers and voters while their pods still run. */
    async function before() {
      const set = await kubernetes('GET', STATEFUL_SET)
      if (set === null) return checkOrphanedPods()
      const stored = await readState()
      let state = stored ?? { staticControllers: await controllersOf(set) }
      // A cluster that was stopped with `kubectl scale --replicas=0` has kept its brokers.
      const current = set.spec.replicas || Number(set.metadata.annotations?.['kavka/nodes'] ?? nodes)
      const currentProcesses = Number(set.metadata.annotations?.['kavka/processes'] ?? 1)
      const keepsSize = current === nodes && (await controllersOf(set)) === controllers && currentProcesses === processes
      if (keepsSize && state.pending === undefined) {
        if (stored === null && set.status.readyReplicas > 0) await writeState(set, state)
        return console.log('The size of the cluster does not change.')
      }
      if (!set.status.readyReplicas)
        console.log('No pod is ready. If scaling fails, first repair the cluster with an upgrade that keeps its size.')
      const brokers = query('broker', 'list')
      state = { pending: {}, ...state }
      await writeState(set, state)
      const hasRecommissioned = recommission(brokers)
      const surplus = brokers.map(({ id }) => id).filter((id) => !brokerIds().includes(id))
      if (surplus.length > 0) {
        awaitOperationOtherThan('decommission')
        run('broker', 'decommission', ...surplus, '--yes')
      }
      const { isDynamic } = removeSurplusVoters()
      const grows = nodes > current || processes > currentProcesses
      const shrinks = nodes < current || processes < currentProcesses
      const pending = {
        replicate: state.pending.replicate || Math.min(3, current) !== Math.min(3, nodes),
        rebalance: grows || (!shrinks && (state.pending.rebalance || hasRecommissioned)),
      }
      await writeState(set, { ...state, isDynamic, pending })
    }
    
    /** A new StatefulSet adopts the pods, and would remove the surplus ones before their brokers are decommissioned. */
    async function checkOrphanedPods() {
      const config = await kubernetes('GET', CONFIG)
      const pods = config === null ? [] : await Promise.all(podNames().map((name) => kubernetes('GET', podPath(name))))
      if (pods.every((pod) => pod === null || pod.metadata.deletionTimestamp))
        return console.log('The cluster is not installed yet.')
      if (config.metadata.annotations?.['checksum/values'] !== VALUES_CHECKSUM)
        throw new Error(
          `Only storage can change while the pods of ${NAME} have no StatefulSet. Nothing was changed. First apply the installed version of the chart with its installed values and the new storage.size.`,
        )
    }
    
    /** Puts the new nodes to use. If a step fails, the next upgrade repeats all steps. */
    async function after() {
      const stored = await readState()
      const { pending, ...state } = stored ?? {}
      if (pending === undefined) {
        // A repaired installation has no state yet, and a recreated StatefulSet does not own the state yet.
        const set = await kubernetes('GET', STATEFUL_SET)
        if (set !== null && (stored !== null || set.status.readyReplicas > 0))
          await writeState(set, stored ?? { staticControllers: await controllersOf(set) })
        return console.log('The size of the cluster has not changed.')
      }
      const set = await statefulSetWhen(`${nodes} nodes are updated and ready`, ({ metadata, spec, status }) => {
        if (spec.replicas !== nodes) throw new Error(`Stopping, because the StatefulSet now has ${spec.replicas} replicas.`)
        const counts = [status.replicas, status.updatedReplicas, status.readyReplicas]
        return status.observedGeneration >= metadata.generation && counts.every((count) => count === nodes)
      })
      await awaitBrokers()
      await addVoters()
      state.isDynamic = removeSurplusVoters().isDynamic
      await writeState(set, { ...state, pending })
      if (pending.replicate && replicationFactor > 0) {
        awaitOperationOtherThan('replication-factor')
        run('topic', 'alter', '--all', '--replicas', replicationFactor, '--yes')
        await writeState(set, { ...state, pending: { ...pending, replicate: false } })
      }
      if (pending.rebalance) {
        awaitOperationOtherThan('rebalance')
        // A rebalance can take hours, and the cluster is fully usable meanwhile.
        run('cluster', 'rebalance', '--yes', '--detach')
      }
      await writeState(set, state)
      console.log(`The cluster has ${nodes} node(s) and ${controllers} controller(s).`)
    }
    
    /** A decommissioned broker cannot register with its retained volume. Also calls off an abandoned scale-down. */
    function recommission(brokers) {
      const leaving = brokerIds().filter((id) => {
        const broker = brokers.find((one) => one.id === id)
        return broker === undefined || broker.mode?.startsWith('decommission')
      })
      const recommissioned = leaving.filter((id) => {
        const { status, stderr } = kavka(['broker', 'recommission', id], 'pipe')
        // The ID is new, or the nodes run a version that cannot decommission.
        if (/neither registered nor decommissioned|0\.3\.0 or later/.test(stderr)) return false
        if (status !== 0) throw new Error(`Failed to recommission broker ${id}: ${stderr}`)
        console.log(`Recommissioned broker ${id}.`)
        return true
      })
      return recommissioned.length > 0
    }
    
    /** The pod of a broker that was recommissioned a moment ago can count as ready before the broker has registered. */
    async function awaitBrokers() {
      const ids = brokerIds()
      console.log(`Waiting until ${ids.length} brokers are running.`)
      while (query('broker', 'list').filter(({ id, state }) => ids.includes(id) && state === 'running').length < ids.length)
        await sleep(POLL_MS)
    }
    
    /** Retries, because the quorum accepts one change at a time and a new controller may be joining by itself. */
    async function addVoters() {
      for (let attempt = 1; ; attempt++) {
        const { voters } = query('quorum', 'describe')
        const missing = idsBelow(controllers).filter((id) => !voters.some((voter) => voter.id === id))
        if (missing.length === 0 || kavka(['quorum', 'add', ...missing, '--yes'], 'inherit').status === 0) return
        if (attempt === VOTER_ATTEMPTS) throw new Error(`Failed to add the voters ${missing.join(', ')}.`)
        await sleep(POLL_MS)
      }
    }
    
    /** Returns the resulting quorum. */
    function removeSurplusVoters() {
      const quorum = query('quorum', 'describe')
      const surplus = quorum.voters.map(({ id }) => id).filter((id) => id >= controllers)
      if (surplus.length === 0) return quorum
      run('quorum', 'remove', ...surplus, '--yes')
      return { isDynamic: true }
    }
    
    /** The cluster runs one operation at a time. A command joins one of its own type, and replaces an automatic one. */
    function awaitOperationOtherThan(type) {
      const { operation } = query('cluster', 'rebalance', '--status')
      if (operation?.state === 'running' && operation.type !== type && !operation.isAutomatic)
        kavka(['cluster', 'rebalance', '--status', '--wait'], 'inherit')
    }
    
    /** The brokers that the cluster must have after the upgrade. */
    function brokerIds() {
      return idsBelow(processes).flatMap((index) => idsBelow(nodes).map((ordinal) => ordinal + index * ID_STEP))
    }
    
    function podNames() {
      return idsBelow(nodes || 0).map((ordinal) => `${NAME}-${ordinal}`)
    }
    
    function idsBelow(count) {
      return Array.from({ length: count }, (_, id) => id)
    }
    
    function run(...args) {
      if (kavka(args, 'inherit').status !== 0) throw new Error(`Failed to scale: kavka ${args.join(' ')} did not succeed.`)
    }
    
    function query(...args) {
      const { status, stdout, stderr } = kavka([...args, '--json'], 'pipe')
      if (status === 0) return JSON.parse(stdout)
      const hint = CLIENT_CONFIG ? '' : ' If the cluster uses TLS or SASL, set the chart value testClientConfig.'
      throw new Error(`${stderr}Failed to scale: kavka ${args.join(' ')} did not succeed.${hint}`)
    }
    
    function kavka(args, output) {
      if (output === 'inherit') console.log(`$ kavka ${args.join(' ')}`)
      const connection = ['--brokers', BROKERS, ...(CLIENT_CONFIG ? ['--command-config', CLIENT_CONFIG] : [])]
      const options = { stdio: ['ignore', output, output], encoding: 'utf8' }
      const result = spawnSync('kavka', [...args.map(String), ...connection], options)
      if (result.error !== undefined) throw result.error
      return result
    }
    
    async function statefulSetWhen(condition, holds) {
      console.log(`Waiting until ${condition}.`)
      for (;;) {
        const set = await kubernetes('GET', STATEFUL_SET)
        if (set !== null && holds(set)) {
          waitingFor = null
          return set
        }
        const pods = await unreadyPods()
        if (pods !== '' && pods !== waitingFor) console.log(pods)
        waitingFor = pods === '' ? null : pods
        await sleep(POLL_MS)
      }
    }
    
    /** Returns one line per pod. The Job that follows the installation knows no size, and reports nothing. */
    async function unreadyPods() {
      const lines = []
      for (const name of podNames()) {
        const pod = await kubernetes('GET', podPath(name))
        const problem = problemOf(pod)
        if (problem !== null) lines.push(`Pod ${name} ${problem}`)
      }
      return lines.join('\n')
    }
    
    async function readState() {
      const found = await kubernetes('GET', STATE)
      return found === null ? null : JSON.parse(found.data['state.json'])
    }
    
    /** The StatefulSet owns the state, so that `helm uninstall` deletes it. */
    function writeState({ metadata: { name, uid } }, state) {
      return kubernetes('PATCH', `${STATE}?fieldManager=kavka-scale&force=true`, {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: `${NAME}-state`, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name, uid }] },
        data: { 'state.json': JSON.stringify(state) },
      })
    }
    
    /** When Helm gives up on a hook, it deletes the Job's service account and role, but leaves the Job running. */
    function abandonedMessage(failure) {
      if (waitingFor === null)
        return `The Job has lost its permissions (${failure}), as it does when Helm times out. Repeat the upgrade with a longer --timeout.`
      return `The upgrade ended, probably by Helm's --timeout, while these pods were not ready:\n${waitingFor}\nFix the cause and repeat the upgrade, or run helm rollback.`
    }
  kubernetes-api.mjs: |
    // The Kubernetes client of the chart's Jobs.
    import { readFileSync } from 'node:fs'
    import { request } from 'node:https'
    import { setTimeout as sleep } from 'node:timers/promises'
    
    const { NAME, NAMESPACE, SERVICE_ACCOUNT } = process.env
    export const STATEFUL_SET = `/apis/apps/v1/namespaces/${NAMESPACE}/statefulsets/${NAME}`
    /** Covers the restart of an API server. */
    const API_RETRY_MS_MAX = 120_000
    const API_BACKOFF_MS_MAX = 10_000
    
    let wasAuthorized = false
    
    export function podPath(name) {
      return `/api/v1/namespaces/${NAMESPACE}/pods/${name}`
    }
    
    /** The number of controllers that the pods of the StatefulSet use. Earlier charts have no annotation. */
    export async function controllersOf({ metadata, spec }) {
      const variables = spec.template.spec.initContainers.flatMap(({ env = [] }) => env)
      const isFixed = variables.some(({ name }) => name === 'FIXED_CONTROLLERS')
      const fixed = isFixed ? await kubernetes('GET', `/api/v1/namespaces/${NAMESPACE}/configmaps/${NAME}-quorum`) : null
      const count = fixed?.data.controllers ?? metadata.annotations?.['kavka/controllers']
      return Number(count ?? variables.find(({ name }) => name === 'CONTROLLERS').value)
    }
    
    /** Returns null if the pod is ready. A terminating pod keeps its Ready condition for a while. */
    export function problemOf(pod) {
      if (pod === null) return 'does not exist'
      if (pod.metadata.deletionTimestamp) return 'is terminating'
      const { phase, conditions = [], initContainerStatuses = [], containerStatuses = [] } = pod.status
      if (conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) return null
      const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False')
      const waiting = [...initContainerStatuses, ...containerStatuses].find(({ state }) => state?.waiting)?.state.waiting
      const { reason, message } = unscheduled ?? waiting ?? { reason: 'not ready' }
      return `is ${phase}: ${reason}${message ? ` (${message})` : ''}`
    }
    
    /**
     * Sends an idempotent request, with retries. Returns null if the object to get or delete does not exist.
     * A PATCH with a whole object is a server-side apply. Any other PATCH is a merge patch.
     * An error has the HTTP `status`, or `isRevoked` if the Job has lost its permissions.
     */
    export async function kubernetes(method, path, body) {
      const deadlineMs = Date.now() + API_RETRY_MS_MAX
      for (let attempt = 0; ; attempt++) {
        const { status, text, retryAfterMs } = await send(method, path, body).catch(({ message }) => ({ text: message }))
        if (status === 404 && method !== 'PATCH') return null
        // The precondition has failed: the name now belongs to a newer object.
        if (status === 409 && method === 'DELETE') return null
        if (status < 300) {
          wasAuthorized = true
          return JSON.parse(text)
        }
        if ((status === 401 || status === 403) && wasAuthorized)
          throw Object.assign(new Error(`${method} ${path} returned ${status}`), { isRevoked: true })
        const failure =
          status === undefined
            ? `Failed to reach the Kubernetes API: ${text}`
            : `${method} ${path} returned ${status}: ${text}`
        const isTransient = status === undefined || status === 429 || status >= 500
        if (!isTransient || Date.now() >= deadlineMs) throw Object.assign(new Error(failure), { status })
        console.log(`${failure.trim()}; retrying`)
        await sleep(Math.min(API_BACKOFF_MS_MAX, retryAfterMs || 250 * 2 ** attempt))
      }
    }
    
    async function send(method, path, body) {
      const patchType = body?.kind ? 'application/apply-patch+yaml' : 'application/merge-patch+json'
      const content = body ? JSON.stringify(body) : ''
      const options = {
        host: process.env.KUBERNETES_SERVICE_HOST,
        port: process.env.KUBERNETES_SERVICE_PORT,
        method,
        path,
        ca: readFileSync(`${SERVICE_ACCOUNT}/ca.crt`),
        headers: {
          authorization: `Bearer ${readFileSync(`${SERVICE_ACCOUNT}/token`, 'utf8')}`,
          'content-type': method === 'PATCH' ? patchType : 'application/json',
          'content-length': Buffer.byteLength(content),
        },
        // A kept connection would expire unnoticed while a command blocks the event loop.
        agent: false,
        signal: AbortSignal.timeout(30_000),
      }
      const response = await new Promise((resolve, reject) => {
        request(options, resolve).on('error', reject).end(content)
      })
      const text = Buffer.concat(await response.toArray()).toString()
      return { status: response.statusCode, text, retryAfterMs: Number(response.headers['retry-after']) * 1_000 }
    }
---
# Source: kavka/templates/service-account.yaml
# Kubernetes does not expose a host's zone to its pods, so the service account can read Node objects.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: streams-shop-kavka-zones
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
# Source: kavka/templates/service-account.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: streams-shop-kavka-zones
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: streams-shop-kavka-zones
subjects:
  - kind: ServiceAccount
    name: shop-kavka
    namespace: streams
---
# Source: kavka/templates/scaling.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-record
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [shop-kavka]
    verbs: [get]
  # On OpenShift, changing the owner of an object needs the permission to delete it.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [shop-kavka-state]
    verbs: [get, create, patch, delete]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [shop-kavka, shop-kavka-quorum]
    verbs: [get]
  # The Job names the pods that it waits for.
  - apiGroups: [""]
    resources: [pods]
    resourceNames: ["shop-kavka-0","shop-kavka-1","shop-kavka-2"]
    verbs: [get]
---
# Source: kavka/templates/scaling.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-record
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-kavka-record}
subjects:
  - {kind: ServiceAccount, name: shop-kavka-record, namespace: streams}
---
# Source: kavka/templates/services.yaml
# Gives each node a DNS name even before it is ready, because the nodes must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: shop-kavka-nodes
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
  ports:
    - {name: kafka, port: 9092}
    - {name: controller, port: 9093}
    - {name: http, port: 8080}
---
# Source: kavka/templates/services.yaml
# The bootstrap Service, which routes to any ready node.
apiVersion: v1
kind: Service
metadata:
  name: shop-kavka
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
spec:
  selector:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
---
# Source: kavka/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop-kavka
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
  annotations:
    kavka/nodes: "3"
    kavka/controllers: "3"
    kavka/processes: "1"
spec:
  replicas: 3
  serviceName: shop-kavka-nodes
  # No pod is ready without a majority of the controllers, so pods start in parallel.
  # updateStrategy must stay unset, because files/rollout.mjs changes it during an upgrade.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: kavka
      app.kubernetes.io/instance: shop
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kavka
        app.kubernetes.io/instance: shop
      annotations:
        checksum/config: c65d3a16be7749eea8dfd592115d698f7d14327be68d6f7d9d764458e5122e42
    spec:
      serviceAccountName: shop-kavka
      automountServiceAccountToken: false
      # A Service named kafka would inject variables that look like Kafka settings.
      enableServiceLinks: false
      # `kavka chaos` kills and pauses the node from inside its container, which is impossible for process 1.
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 180
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: kavka
                    app.kubernetes.io/instance: shop
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: kavka
              app.kubernetes.io/instance: shop
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        - name: properties
          image: kavka:0.8.0
          imagePullPolicy: IfNotPresent
          command: [node, /etc/kavka/cluster/node-properties.mjs, /etc/kavka/cluster/server.properties, /etc/kavka/node/server.properties]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: DOMAIN
              value: shop-kavka-nodes.streams.svc.cluster.local
            # Pods below this ordinal are controllers. Growing from one node to three keeps the value and restarts no pod.
            - name: CONTROLLERS
              value: "3"
            - {name: STATE_FILE, value: /etc/kavka/state/state.json}
            - name: RACK_LABEL
              value: topology.kubernetes.io/zone
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: cluster, mountPath: /etc/kavka/cluster}
            - {name: node, mountPath: /etc/kavka/node}
            - {name: cluster-state, mountPath: /etc/kavka/state}
            - {name: data, mountPath: /var/lib/kafka/data, readOnly: true}
            - {name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount}
      containers:
        - name: kavka
          image: kavka:0.8.0
          imagePullPolicy: IfNotPresent
          command: [kavka, server, /etc/kavka/node/server.properties]
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: http, containerPort: 8080}
          # After an unclean shutdown, a node recovers its logs before it listens. With an empty volume, it first waits
          # for a controller. A restart shortens neither, so the limit is a week.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            failureThreshold: 302400
          # Checks only that the process responds, because a restart cannot fix other failures.
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext: *restricted
          volumeMounts:
            - {name: node, mountPath: /etc/kavka/node}
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: cluster
          configMap:
            name: shop-kavka
        # Written by files/scale.mjs.
        - name: cluster-state
          configMap:
            name: shop-kavka-state
            optional: true
        - name: node
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: token
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap:
                  name: kube-root-ca.crt
                  items: [{key: ca.crt, path: ca.crt}]
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 100Gi
---
# Source: kavka/templates/scaling.yaml
# Records that the cluster exists. It is not a hook, because `helm install` would wait for it.
apiVersion: batch/v1
kind: Job
metadata:
  # The pod template of a Job is immutable, and tools that use `helm template` render this Job every time.
  name: shop-kavka-record-2c430
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
spec:
  template:
    metadata:
      # These labels differ from the selector of the nodes, so that no Service routes to this pod.
      labels:
        app.kubernetes.io/name: kavka-scale
        app.kubernetes.io/instance: shop
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      # A script of the chart is process 1 and ignores SIGTERM. It can be killed at any point.
      terminationGracePeriodSeconds: 1
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: shop-kavka-record
      containers:
        - name: scale
          image: kavka:0.8.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              cpu: "1"
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [node, /etc/kavka/scale/scale.mjs, record]
          env:
            - {name: NAME, value: "shop-kavka"}
            - {name: NAMESPACE, value: "streams"}
            - {name: SERVICE_ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount}
          volumeMounts:
            - {name: scale, mountPath: /etc/kavka/scale}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: scale
          configMap:
            name: shop-kavka-record
        - name: tmp
          emptyDir: {}
---
# Source: kavka/templates/rollout.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    argocd.argoproj.io/hook: PreSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    argocd.argoproj.io/sync-wave: "1"
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "1"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-prepare
---
# Source: kavka/templates/rollout.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
    argocd.argoproj.io/sync-wave: "0"
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-weight: "-3"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-restart
---
# Source: kavka/templates/scaling.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  annotations:
    argocd.argoproj.io/hook: PreSync,PostSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    argocd.argoproj.io/sync-wave: "-1"
    helm.sh/hook: pre-upgrade,pre-rollback,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "-1"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-scale
---
# Source: kavka/templates/rollout.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    argocd.argoproj.io/hook: PreSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    argocd.argoproj.io/sync-wave: "1"
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "1"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-prepare
data:
  rollout.mjs: |
    // Runs in the chart's Jobs, and restarts the pods in an upgrade or a rollback.
    //
    // With podManagementPolicy Parallel, Kubernetes' rolling update waits only for the pods that it has already replaced.
    // It therefore stops a pod while a lower-numbered one is down. In a cluster that is down, it replaces only one pod,
    // which never becomes ready alone. OrderedReady is no alternative: it would start only one pod after a full restart.
    //
    // `prepare` sets the update strategy to OnDelete before Helm changes the StatefulSet. `restart` then deletes the
    // outdated pods and restores the default strategy, which `kubectl rollout` needs. Neither needs Kafka credentials.
    import http from 'node:http'
    import https from 'node:https'
    import { setTimeout as sleep } from 'node:timers/promises'
    import { controllersOf, kubernetes, podPath, problemOf, STATEFUL_SET } from './kubernetes-api.mjs'
    
    const { NAME, NAMESPACE, CLAIM_TEMPLATES, FIXED_CONTROLLERS, JOB_UID } = process.env
    const RESTART_JOB = `${NAME}-restart`
    const POLL_MS = Number(process.env.POLL_MS ?? 1_000)
    
    try {
      await { prepare, restart }[process.argv[2]]()
    } catch ({ message }) {
      console.error(message)
      process.exitCode = 1
    }
    
    async function prepare() {
      const set = await kubernetes('GET', STATEFUL_SET)
      if (set === null) return console.log('The StatefulSet does not exist yet.')
      if (FIXED_CONTROLLERS !== undefined) await checkControllers(set)
      await checkStorage(set)
      // The Job of an earlier upgrade could restore the default strategy during this one.
      const job = `/apis/batch/v1/namespaces/${NAMESPACE}/jobs/${RESTART_JOB}`
      await kubernetes('DELETE', job, { propagationPolicy: 'Foreground' })
      // This finalizer ends with the Job's pods. One that a failed Argo CD sync has left ends only after this hook.
      while ((await kubernetes('GET', job))?.metadata.finalizers?.includes('foregroundDeletion')) await sleep(POLL_MS)
      await setStrategy({ type: 'OnDelete', rollingUpdate: null })
    }
    
    /** The immutable ConfigMap of templates/scaling.yaml cannot reject the upgrade that creates it. */
    async function checkControllers(set) {
      const installed = await controllersOf(set)
      if (installed === Number(FIXED_CONTROLLERS)) return
      throw new Error(
        `controllers cannot change from ${installed} while scaling.enabled=false, because new controllers could create a second cluster. No pod was changed. Restore the value, or set scaling.enabled=true.`,
      )
    }
    
    /** templates/_storage.tpl checks only `helm upgrade`, and neither a rollback nor an Argo CD sync. */
    async function checkStorage({ spec }) {
      const volumeClaimTemplates = JSON.parse(CLAIM_TEMPLATES)
      await kubernetes('PATCH', `${STATEFUL_SET}?dryRun=All`, { spec: { volumeClaimTemplates } }).catch((error) => {
        if (error.status !== 422) throw error
        const { resources, storageClassName = '', accessModes } = spec.volumeClaimTemplates[0].spec
        throw new Error(
          `Kubernetes cannot change the storage of StatefulSet ${NAME}. No pod was changed. Helm leaves a rejected rollback pending: run helm rollback to the revision that helm history shows as deployed. Then use helm upgrade with storage.size=${resources.requests.storage}, storage.className="${storageClassName}" and storage.accessModes={${accessModes}}. To enlarge the volumes with Argo CD, raise the size of each claim, run kubectl delete statefulset ${NAME} --cascade=orphan, and sync again.`,
        )
      })
    }
    
    async function restart() {
      await ownSupportObjects()
      let hasRestarted = false
      let wasAvailable = false
      let reported = ''
      for (; ; await sleep(POLL_MS)) {
        const set = await kubernetes('GET', STATEFUL_SET)
        if (set === null) return console.log(`Stopping, because StatefulSet ${NAME} was deleted.`)
        if (!(set.status.observedGeneration >= set.metadata.generation)) continue
        const nodes = await nodesOf(set)
        const outdated = nodes.filter(({ isOutdated }) => isOutdated)
        const down = nodes.filter(({ problem }) => problem !== null)
        if (outdated.length === 0 && (down.length === 0 || !hasRestarted)) break
        wasAvailable ||= down.length < nodes.length
        // Kubernetes takes most of a minute to notice a failed host, so the nodes must confirm their readiness.
        const awaited = [...down, ...(await unconfirmed(nodes.filter(({ problem }) => problem === null)))]
        // A cluster that was already down needs a majority of repaired pods before any pod can become ready.
        const next = wasAvailable ? nextToRestart(outdated, down, awaited) : outdated
        for (const { name, pod } of next) {
          console.log(`Restarting pod ${name}.`)
          await kubernetes('DELETE', podPath(name), { preconditions: { uid: pod.metadata.uid } })
          hasRestarted = true
        }
        const report = awaited.map(({ name, problem }) => `Waiting for pod ${name}, which ${problem}`).join('\n')
        if (next.length === 0 && report !== reported) console.log((reported = report))
      }
      await setStrategy(null)
      console.log('All pods are up to date.')
    }
    
    /** Returns at most one node. A pod that is down goes first, because the upgrade may be its repair. */
    function nextToRestart(outdated, down, awaited) {
      if (awaited.length === 0) return outdated.slice(-1)
      // The new revision may be the reason why an updated pod is down, so it must not spread.
      if (down.length === 0 || down.some(({ isOutdated }) => !isOutdated)) return []
      // A node that is running but not ready may still be a voter or an in-sync replica.
      const stopped = down.find(({ pod }) => !pod.status.containerStatuses?.every(({ state }) => state.running))
      if (stopped !== undefined) return [stopped]
      return awaited.length === down.length ? down.slice(-1) : []
    }
    
    /** A missing or terminating pod is not outdated, because its replacement gets the new revision. */
    function nodesOf({ spec, status }) {
      const nodes = Array.from({ length: spec.replicas }, async (_, ordinal) => {
        const name = `${NAME}-${ordinal}`
        const pod = await kubernetes('GET', podPath(name))
        const isLive = pod !== null && !pod.metadata.deletionTimestamp
        const isOutdated = isLive && pod.metadata.labels['controller-revision-hash'] !== status.updateRevision
        return { name, pod, isOutdated, problem: problemOf(pod) }
      })
      return Promise.all(nodes)
    }
    
    async function unconfirmed(nodes) {
      const probed = await Promise.all(nodes.map(async (node) => ({ ...node, problem: await probe(node.pod) })))
      return probed.filter(({ problem }) => problem !== null)
    }
    
    /** Repeats the pod's readiness probe. Like the kubelet, it sends no credentials and verifies no certificate. */
    function probe({ spec, status }) {
      const { readinessProbe, ports } = spec.containers.find(({ name }) => name === 'kavka')
      const { scheme, path, port: target } = readinessProbe.httpGet
      const port = ports.find(({ name }) => name === target)?.containerPort ?? target
      const signal = AbortSignal.timeout(readinessProbe.timeoutSeconds * 1_000)
      const client = scheme === 'HTTPS' ? https : http
      return new Promise((resolve) => {
        client
          .get({ host: status.podIP, port, path, signal, agent: false, rejectUnauthorized: false }, (response) => {
            response.resume()
            resolve(response.statusCode === 200 ? null : `returns ${response.statusCode} for ${path}`)
          })
          .on('error', ({ message }) => resolve(`does not respond to this Job on port ${port}: ${message}`))
      })
    }
    
    function setStrategy(updateStrategy) {
      return kubernetes('PATCH', `${STATEFUL_SET}?fieldManager=kavka-rollout`, { spec: { updateStrategy } })
    }
    
    /**
     * The restart must continue after Helm's timeout, and after a rollback to a chart without this Job.
     * Helm therefore leaves the Job's script and permissions alone, and Kubernetes deletes them with the Job.
     */
    async function ownSupportObjects() {
      const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: RESTART_JOB, uid: JOB_UID }]
      const core = `/api/v1/namespaces/${NAMESPACE}`
      const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${NAMESPACE}`
      for (const path of [`${core}/serviceaccounts`, `${core}/configmaps`, `${rbac}/roles`, `${rbac}/rolebindings`])
        await kubernetes('PATCH', `${path}/${RESTART_JOB}`, { metadata: { ownerReferences } })
    }
  kubernetes-api.mjs: |
    // The Kubernetes client of the chart's Jobs.
    import { readFileSync } from 'node:fs'
    import { request } from 'node:https'
    import { setTimeout as sleep } from 'node:timers/promises'
    
    const { NAME, NAMESPACE, SERVICE_ACCOUNT } = process.env
    export const STATEFUL_SET = `/apis/apps/v1/namespaces/${NAMESPACE}/statefulsets/${NAME}`
    /** Covers the restart of an API server. */
    const API_RETRY_MS_MAX = 120_000
    const API_BACKOFF_MS_MAX = 10_000
    
    let wasAuthorized = false
    
    export function podPath(name) {
      return `/api/v1/namespaces/${NAMESPACE}/pods/${name}`
    }
    
    /** The number of controllers that the pods of the StatefulSet use. Earlier charts have no annotation. */
    export async function controllersOf({ metadata, spec }) {
      const variables = spec.template.spec.initContainers.flatMap(({ env = [] }) => env)
      const isFixed = variables.some(({ name }) => name === 'FIXED_CONTROLLERS')
      const fixed = isFixed ? await kubernetes('GET', `/api/v1/namespaces/${NAMESPACE}/configmaps/${NAME}-quorum`) : null
      const count = fixed?.data.controllers ?? metadata.annotations?.['kavka/controllers']
      return Number(count ?? variables.find(({ name }) => name === 'CONTROLLERS').value)
    }
    
    /** Returns null if the pod is ready. A terminating pod keeps its Ready condition for a while. */
    export function problemOf(pod) {
      if (pod === null) return 'does not exist'
      if (pod.metadata.deletionTimestamp) return 'is terminating'
      const { phase, conditions = [], initContainerStatuses = [], containerStatuses = [] } = pod.status
      if (conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) return null
      const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False')
      const waiting = [...initContainerStatuses, ...containerStatuses].find(({ state }) => state?.waiting)?.state.waiting
      const { reason, message } = unscheduled ?? waiting ?? { reason: 'not ready' }
      return `is ${phase}: ${reason}${message ? ` (${message})` : ''}`
    }
    
    /**
     * Sends an idempotent request, with retries. Returns null if the object to get or delete does not exist.
     * A PATCH with a whole object is a server-side apply. Any other PATCH is a merge patch.
     * An error has the HTTP `status`, or `isRevoked` if the Job has lost its permissions.
     */
    export async function kubernetes(method, path, body) {
      const deadlineMs = Date.now() + API_RETRY_MS_MAX
      for (let attempt = 0; ; attempt++) {
        const { status, text, retryAfterMs } = await send(method, path, body).catch(({ message }) => ({ text: message }))
        if (status === 404 && method !== 'PATCH') return null
        // The precondition has failed: the name now belongs to a newer object.
        if (status === 409 && method === 'DELETE') return null
        if (status < 300) {
          wasAuthorized = true
          return JSON.parse(text)
        }
        if ((status === 401 || status === 403) && wasAuthorized)
          throw Object.assign(new Error(`${method} ${path} returned ${status}`), { isRevoked: true })
        const failure =
          status === undefined
            ? `Failed to reach the Kubernetes API: ${text}`
            : `${method} ${path} returned ${status}: ${text}`
        const isTransient = status === undefined || status === 429 || status >= 500
        if (!isTransient || Date.now() >= deadlineMs) throw Object.assign(new Error(failure), { status })
        console.log(`${failure.trim()}; retrying`)
        await sleep(Math.min(API_BACKOFF_MS_MAX, retryAfterMs || 250 * 2 ** attempt))
      }
    }
    
    async function send(method, path, body) {
      const patchType = body?.kind ? 'application/apply-patch+yaml' : 'application/merge-patch+json'
      const content = body ? JSON.stringify(body) : ''
      const options = {
        host: process.env.KUBERNETES_SERVICE_HOST,
        port: process.env.KUBERNETES_SERVICE_PORT,
        method,
        path,
        ca: readFileSync(`${SERVICE_ACCOUNT}/ca.crt`),
        headers: {
          authorization: `Bearer ${readFileSync(`${SERVICE_ACCOUNT}/token`, 'utf8')}`,
          'content-type': method === 'PATCH' ? patchType : 'application/json',
          'content-length': Buffer.byteLength(content),
        },
        // A kept connection would expire unnoticed while a command blocks the event loop.
        agent: false,
        signal: AbortSignal.timeout(30_000),
      }
      const response = await new Promise((resolve, reject) => {
        request(options, resolve).on('error', reject).end(content)
      })
      const text = Buffer.concat(await response.toArray()).toString()
      return { status: response.statusCode, text, retryAfterMs: Number(response.headers['retry-after']) * 1_000 }
    }
---
# Source: kavka/templates/rollout.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
    argocd.argoproj.io/sync-wave: "0"
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-weight: "-3"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-restart
data:
  rollout.mjs: |
    // Runs in the chart's Jobs, and restarts the pods in an upgrade or a rollback.
    //
    // With podManagementPolicy Parallel, Kubernetes' rolling update waits only for the pods that it has already replaced.
    // It therefore stops a pod while a lower-numbered one is down. In a cluster that is down, it replaces only one pod,
    // which never becomes ready alone. OrderedReady is no alternative: it would start only one pod after a full restart.
    //
    // `prepare` sets the update strategy to OnDelete before Helm changes the StatefulSet. `restart` then deletes the
    // outdated pods and restores the default strategy, which `kubectl rollout` needs. Neither needs Kafka credentials.
    import http from 'node:http'
    import https from 'node:https'
    import { setTimeout as sleep } from 'node:timers/promises'
    import { controllersOf, kubernetes, podPath, problemOf, STATEFUL_SET } from './kubernetes-api.mjs'
    
    const { NAME, NAMESPACE, CLAIM_TEMPLATES, FIXED_CONTROLLERS, JOB_UID } = process.env
    const RESTART_JOB = `${NAME}-restart`
    const POLL_MS = Number(process.env.POLL_MS ?? 1_000)
    
    try {
      await { prepare, restart }[process.argv[2]]()
    } catch ({ message }) {
      console.error(message)
      process.exitCode = 1
    }
    
    async function prepare() {
      const set = await kubernetes('GET', STATEFUL_SET)
      if (set === null) return console.log('The StatefulSet does not exist yet.')
      if (FIXED_CONTROLLERS !== undefined) await checkControllers(set)
      await checkStorage(set)
      // The Job of an earlier upgrade could restore the default strategy during this one.
      const job = `/apis/batch/v1/namespaces/${NAMESPACE}/jobs/${RESTART_JOB}`
      await kubernetes('DELETE', job, { propagationPolicy: 'Foreground' })
      // This finalizer ends with the Job's pods. One that a failed Argo CD sync has left ends only after this hook.
      while ((await kubernetes('GET', job))?.metadata.finalizers?.includes('foregroundDeletion')) await sleep(POLL_MS)
      await setStrategy({ type: 'OnDelete', rollingUpdate: null })
    }
    
    /** The immutable ConfigMap of templates/scaling.yaml cannot reject the upgrade that creates it. */
    async function checkControllers(set) {
      const installed = await controllersOf(set)
      if (installed === Number(FIXED_CONTROLLERS)) return
      throw new Error(
        `controllers cannot change from ${installed} while scaling.enabled=false, because new controllers could create a second cluster. No pod was changed. Restore the value, or set scaling.enabled=true.`,
      )
    }
    
    /** templates/_storage.tpl checks only `helm upgrade`, and neither a rollback nor an Argo CD sync. */
    async function checkStorage({ spec }) {
      const volumeClaimTemplates = JSON.parse(CLAIM_TEMPLATES)
      await kubernetes('PATCH', `${STATEFUL_SET}?dryRun=All`, { spec: { volumeClaimTemplates } }).catch((error) => {
        if (error.status !== 422) throw error
        const { resources, storageClassName = '', accessModes } = spec.volumeClaimTemplates[0].spec
        throw new Error(
          `Kubernetes cannot change the storage of StatefulSet ${NAME}. No pod was changed. Helm leaves a rejected rollback pending: run helm rollback to the revision that helm history shows as deployed. Then use helm upgrade with storage.size=${resources.requests.storage}, storage.className="${storageClassName}" and storage.accessModes={${accessModes}}. To enlarge the volumes with Argo CD, raise the size of each claim, run kubectl delete statefulset ${NAME} --cascade=orphan, and sync again.`,
        )
      })
    }
    
    async function restart() {
      await ownSupportObjects()
      let hasRestarted = false
      let wasAvailable = false
      let reported = ''
      for (; ; await sleep(POLL_MS)) {
        const set = await kubernetes('GET', STATEFUL_SET)
        if (set === null) return console.log(`Stopping, because StatefulSet ${NAME} was deleted.`)
        if (!(set.status.observedGeneration >= set.metadata.generation)) continue
        const nodes = await nodesOf(set)
        const outdated = nodes.filter(({ isOutdated }) => isOutdated)
        const down = nodes.filter(({ problem }) => problem !== null)
        if (outdated.length === 0 && (down.length === 0 || !hasRestarted)) break
        wasAvailable ||= down.length < nodes.length
        // Kubernetes takes most of a minute to notice a failed host, so the nodes must confirm their readiness.
        const awaited = [...down, ...(await unconfirmed(nodes.filter(({ problem }) => problem === null)))]
        // A cluster that was already down needs a majority of repaired pods before any pod can become ready.
        const next = wasAvailable ? nextToRestart(outdated, down, awaited) : outdated
        for (const { name, pod } of next) {
          console.log(`Restarting pod ${name}.`)
          await kubernetes('DELETE', podPath(name), { preconditions: { uid: pod.metadata.uid } })
          hasRestarted = true
        }
        const report = awaited.map(({ name, problem }) => `Waiting for pod ${name}, which ${problem}`).join('\n')
        if (next.length === 0 && report !== reported) console.log((reported = report))
      }
      await setStrategy(null)
      console.log('All pods are up to date.')
    }
    
    /** Returns at most one node. A pod that is down goes first, because the upgrade may be its repair. */
    function nextToRestart(outdated, down, awaited) {
      if (awaited.length === 0) return outdated.slice(-1)
      // The new revision may be the reason why an updated pod is down, so it must not spread.
      if (down.length === 0 || down.some(({ isOutdated }) => !isOutdated)) return []
      // A node that is running but not ready may still be a voter or an in-sync replica.
      const stopped = down.find(({ pod }) => !pod.status.containerStatuses?.every(({ state }) => state.running))
      if (stopped !== undefined) return [stopped]
      return awaited.length === down.length ? down.slice(-1) : []
    }
    
    /** A missing or terminating pod is not outdated, because its replacement gets the new revision. */
    function nodesOf({ spec, status }) {
      const nodes = Array.from({ length: spec.replicas }, async (_, ordinal) => {
        const name = `${NAME}-${ordinal}`
        const pod = await kubernetes('GET', podPath(name))
        const isLive = pod !== null && !pod.metadata.deletionTimestamp
        const isOutdated = isLive && pod.metadata.labels['controller-revision-hash'] !== status.updateRevision
        return { name, pod, isOutdated, problem: problemOf(pod) }
      })
      return Promise.all(nodes)
    }
    
    async function unconfirmed(nodes) {
      const probed = await Promise.all(nodes.map(async (node) => ({ ...node, problem: await probe(node.pod) })))
      return probed.filter(({ problem }) => problem !== null)
    }
    
    /** Repeats the pod's readiness probe. Like the kubelet, it sends no credentials and verifies no certificate. */
    function probe({ spec, status }) {
      const { readinessProbe, ports } = spec.containers.find(({ name }) => name === 'kavka')
      const { scheme, path, port: target } = readinessProbe.httpGet
      const port = ports.find(({ name }) => name === target)?.containerPort ?? target
      const signal = AbortSignal.timeout(readinessProbe.timeoutSeconds * 1_000)
      const client = scheme === 'HTTPS' ? https : http
      return new Promise((resolve) => {
        client
          .get({ host: status.podIP, port, path, signal, agent: false, rejectUnauthorized: false }, (response) => {
            response.resume()
            resolve(response.statusCode === 200 ? null : `returns ${response.statusCode} for ${path}`)
          })
          .on('error', ({ message }) => resolve(`does not respond to this Job on port ${port}: ${message}`))
      })
    }
    
    function setStrategy(updateStrategy) {
      return kubernetes('PATCH', `${STATEFUL_SET}?fieldManager=kavka-rollout`, { spec: { updateStrategy } })
    }
    
    /**
     * The restart must continue after Helm's timeout, and after a rollback to a chart without this Job.
     * Helm therefore leaves the Job's script and permissions alone, and Kubernetes deletes them with the Job.
     */
    async function ownSupportObjects() {
      const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: RESTART_JOB, uid: JOB_UID }]
      const core = `/api/v1/namespaces/${NAMESPACE}`
      const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${NAMESPACE}`
      for (const path of [`${core}/serviceaccounts`, `${core}/configmaps`, `${rbac}/roles`, `${rbac}/rolebindings`])
        await kubernetes('PATCH', `${path}/${RESTART_JOB}`, { metadata: { ownerReferences } })
    }
  kubernetes-api.mjs: |
    // The Kubernetes client of the chart's Jobs.
    import { readFileSync } from 'node:fs'
    import { request } from 'node:https'
    import { setTimeout as sleep } from 'node:timers/promises'
    
    const { NAME, NAMESPACE, SERVICE_ACCOUNT } = process.env
    export const STATEFUL_SET = `/apis/apps/v1/namespaces/${NAMESPACE}/statefulsets/${NAME}`
    /** Covers the restart of an API server. */
    const API_RETRY_MS_MAX = 120_000
    const API_BACKOFF_MS_MAX = 10_000
    
    let wasAuthorized = false
    
    export function podPath(name) {
      return `/api/v1/namespaces/${NAMESPACE}/pods/${name}`
    }
    
    /** The number of controllers that the pods of the StatefulSet use. Earlier charts have no annotation. */
    export async function controllersOf({ metadata, spec }) {
      const variables = spec.template.spec.initContainers.flatMap(({ env = [] }) => env)
      const isFixed = variables.some(({ name }) => name === 'FIXED_CONTROLLERS')
      const fixed = isFixed ? await kubernetes('GET', `/api/v1/namespaces/${NAMESPACE}/configmaps/${NAME}-quorum`) : null
      const count = fixed?.data.controllers ?? metadata.annotations?.['kavka/controllers']
      return Number(count ?? variables.find(({ name }) => name === 'CONTROLLERS').value)
    }
    
    /** Returns null if the pod is ready. A terminating pod keeps its Ready condition for a while. */
    export function problemOf(pod) {
      if (pod === null) return 'does not exist'
      if (pod.metadata.deletionTimestamp) return 'is terminating'
      const { phase, conditions = [], initContainerStatuses = [], containerStatuses = [] } = pod.status
      if (conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) return null
      const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False')
      const waiting = [...initContainerStatuses, ...containerStatuses].find(({ state }) => state?.waiting)?.state.waiting
      const { reason, message } = unscheduled ?? waiting ?? { reason: 'not ready' }
      return `is ${phase}: ${reason}${message ? ` (${message})` : ''}`
    }
    
    /**
     * Sends an idempotent request, with retries. Returns null if the object to get or delete does not exist.
     * A PATCH with a whole object is a server-side apply. Any other PATCH is a merge patch.
     * An error has the HTTP `status`, or `isRevoked` if the Job has lost its permissions.
     */
    export async function kubernetes(method, path, body) {
      const deadlineMs = Date.now() + API_RETRY_MS_MAX
      for (let attempt = 0; ; attempt++) {
        const { status, text, retryAfterMs } = await send(method, path, body).catch(({ message }) => ({ text: message }))
        if (status === 404 && method !== 'PATCH') return null
        // The precondition has failed: the name now belongs to a newer object.
        if (status === 409 && method === 'DELETE') return null
        if (status < 300) {
          wasAuthorized = true
          return JSON.parse(text)
        }
        if ((status === 401 || status === 403) && wasAuthorized)
          throw Object.assign(new Error(`${method} ${path} returned ${status}`), { isRevoked: true })
        const failure =
          status === undefined
            ? `Failed to reach the Kubernetes API: ${text}`
            : `${method} ${path} returned ${status}: ${text}`
        const isTransient = status === undefined || status === 429 || status >= 500
        if (!isTransient || Date.now() >= deadlineMs) throw Object.assign(new Error(failure), { status })
        console.log(`${failure.trim()}; retrying`)
        await sleep(Math.min(API_BACKOFF_MS_MAX, retryAfterMs || 250 * 2 ** attempt))
      }
    }
    
    async function send(method, path, body) {
      const patchType = body?.kind ? 'application/apply-patch+yaml' : 'application/merge-patch+json'
      const content = body ? JSON.stringify(body) : ''
      const options = {
        host: process.env.KUBERNETES_SERVICE_HOST,
        port: process.env.KUBERNETES_SERVICE_PORT,
        method,
        path,
        ca: readFileSync(`${SERVICE_ACCOUNT}/ca.crt`),
        headers: {
          authorization: `Bearer ${readFileSync(`${SERVICE_ACCOUNT}/token`, 'utf8')}`,
          'content-type': method === 'PATCH' ? patchType : 'application/json',
          'content-length': Buffer.byteLength(content),
        },
        // A kept connection would expire unnoticed while a command blocks the event loop.
        agent: false,
        signal: AbortSignal.timeout(30_000),
      }
      const response = await new Promise((resolve, reject) => {
        request(options, resolve).on('error', reject).end(content)
      })
      const text = Buffer.concat(await response.toArray()).toString()
      return { status: response.statusCode, text, retryAfterMs: Number(response.headers['retry-after']) * 1_000 }
    }
---
# Source: kavka/templates/scaling.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    argocd.argoproj.io/hook: PreSync,PostSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    argocd.argoproj.io/sync-wave: "-1"
    helm.sh/hook: pre-upgrade,pre-rollback,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "-1"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-scale
data:
  scale.mjs: |
    // Runs in the chart's Jobs. `before` and `after` surround each upgrade and rollback; `record` follows the installation.
    // An upgrade that keeps the size never connects to the cluster, so it needs no credentials and can repair an outage.
    //
    // The ConfigMap NAME-state holds the facts that no revision of the release knows. It exists once the cluster does.
    //   staticControllers  the length of the original voter list, from which the cluster ID is derived
    //   isDynamic          the voters are stored in the metadata log
    //   pending            a change of size has started; it lists the steps that `after` must run
    import { spawnSync } from 'node:child_process'
    import { setTimeout as sleep } from 'node:timers/promises'
    import { controllersOf, kubernetes, podPath, problemOf, STATEFUL_SET } from './kubernetes-api.mjs'
    
    const { NAME, NAMESPACE, BROKERS, CLIENT_CONFIG, VALUES_CHECKSUM } = process.env
    const nodes = Number(process.env.NODES)
    const controllers = Number(process.env.CONTROLLERS)
    const processes = Number(process.env.PROCESSES)
    /** 0 if the chart must leave the replication factor alone. */
    const replicationFactor = Number(process.env.REPLICATION_FACTOR)
    const CONFIG = `/api/v1/namespaces/${NAMESPACE}/configmaps/${NAME}`
    const STATE = `${CONFIG}-state`
    /** The distance between the broker IDs of one pod (kavka.processes). */
    const ID_STEP = 1_000
    const POLL_MS = 1_000
    const VOTER_ATTEMPTS = 5
    
    /** The last description of what the Job waits for, or null if it is not waiting. */
    let waitingFor = null
    
    try {
      await { record, before, after }[process.argv[2]]()
    } catch ({ message, isRevoked }) {
      console.error(isRevoked ? abandonedMessage(message) : message)
      process.exitCode = 1
    }
    
    async function record() {
      const set = await statefulSetWhen('a node is ready', ({ status }) => status.readyReplicas > 0)
      if ((await readState()) === null) await writeState(set, { staticControllers: await controllersOf(set) })
    }
    
    /** Removes the surplus brokers and voters while their pods still run. */
    async function before() {
      const set = await kubernetes('GET', STATEFUL_SET)
      if (set === null) return checkOrphanedPods()
      const stored = await readState()
      let state = stored ?? { staticControllers: await controllersOf(set) }
      // A cluster that was stopped with `kubectl scale --replicas=0` has kept its brokers.
      const current = set.spec.replicas || Number(set.metadata.annotations?.['kavka/nodes'] ?? nodes)
      const currentProcesses = Number(set.metadata.annotations?.['kavka/processes'] ?? 1)
      const keepsSize = current === nodes && (await controllersOf(set)) === controllers && currentProcesses === processes
      if (keepsSize && state.pending === undefined) {
        if (stored === null && set.status.readyReplicas > 0) await writeState(set, state)
        return console.log('The size of the cluster does not change.')
      }
      if (!set.status.readyReplicas)
        console.log('No pod is ready. If scaling fails, first repair the cluster with an upgrade that keeps its size.')
      const brokers = query('broker', 'list')
      state = { pending: {}, ...state }
      await writeState(set, state)
      const hasRecommissioned = recommission(brokers)
      const surplus = brokers.map(({ id }) => id).filter((id) => !brokerIds().includes(id))
      if (surplus.length > 0) {
        awaitOperationOtherThan('decommission')
        run('broker', 'decommission', ...surplus, '--yes')
      }
      const { isDynamic } = removeSurplusVoters()
      const grows = nodes > current || processes > currentProcesses
      const shrinks = nodes < current || processes < currentProcesses
      const pending = {
        replicate: state.pending.replicate || Math.min(3, current) !== Math.min(3, nodes),
        rebalance: grows || (!shrinks && (state.pending.rebalance || hasRecommissioned)),
      }
      await writeState(set, { ...state, isDynamic, pending })
    }
    
    /** A new StatefulSet adopts the pods, and would remove the surplus ones before their brokers are decommissioned. */
    async function checkOrphanedPods() {
      const config = await kubernetes('GET', CONFIG)
      const pods = config === null ? [] : await Promise.all(podNames().map((name) => kubernetes('GET', podPath(name))))
      if (pods.every((pod) => pod === null || pod.metadata.deletionTimestamp))
        return console.log('The cluster is not installed yet.')
      if (config.metadata.annotations?.['checksum/values'] !== VALUES_CHECKSUM)
        throw new Error(
          `Only storage can change while the pods of ${NAME} have no StatefulSet. Nothing was changed. First apply the installed version of the chart with its installed values and the new storage.size.`,
        )
    }
    
    /** Puts the new nodes to use. If a step fails, the next upgrade repeats all steps. */
    async function after() {
      const stored = await readState()
      const { pending, ...state } = stored ?? {}
      if (pending === undefined) {
        // A repaired installation has no state yet, and a recreated StatefulSet does not own the state yet.
        const set = await kubernetes('GET', STATEFUL_SET)
        if (set !== null && (stored !== null || set.status.readyReplicas > 0))
          await writeState(set, stored ?? { staticControllers: await controllersOf(set) })
        return console.log('The size of the cluster has not changed.')
      }
      const set = await statefulSetWhen(`${nodes} nodes are updated and ready`, ({ metadata, spec, status }) => {
        if (spec.replicas !== nodes) throw new Error(`Stopping, because the StatefulSet now has ${spec.replicas} replicas.`)
        const counts = [status.replicas, status.updatedReplicas, status.readyReplicas]
        return status.observedGeneration >= metadata.generation && counts.every((count) => count === nodes)
      })
      await awaitBrokers()
      await addVoters()
      state.isDynamic = removeSurplusVoters().isDynamic
      await writeState(set, { ...state, pending })
      if (pending.replicate && replicationFactor > 0) {
        awaitOperationOtherThan('replication-factor')
        run('topic', 'alter', '--all', '--replicas', replicationFactor, '--yes')
        await writeState(set, { ...state, pending: { ...pending, replicate: false } })
      }
      if (pending.rebalance) {
        awaitOperationOtherThan('rebalance')
        // A rebalance can take hours, and the cluster is fully usable meanwhile.
        run('cluster', 'rebalance', '--yes', '--detach')
      }
      await writeState(set, state)
      console.log(`The cluster has ${nodes} node(s) and ${controllers} controller(s).`)
    }
    
    /** A decommissioned broker cannot register with its retained volume. Also calls off an abandoned scale-down. */
    function recommission(brokers) {
      const leaving = brokerIds().filter((id) => {
        const broker = brokers.find((one) => one.id === id)
        return broker === undefined || broker.mode?.startsWith('decommission')
      })
      const recommissioned = leaving.filter((id) => {
        const { status, stderr } = kavka(['broker', 'recommission', id], 'pipe')
        // The ID is new, or the nodes run a version that cannot decommission.
        if (/neither registered nor decommissioned|0\.3\.0 or later/.test(stderr)) return false
        if (status !== 0) throw new Error(`Failed to recommission broker ${id}: ${stderr}`)
        console.log(`Recommissioned broker ${id}.`)
        return true
      })
      return recommissioned.length > 0
    }
    
    /** The pod of a broker that was recommissioned a moment ago can count as ready before the broker has registered. */
    async function awaitBrokers() {
      const ids = brokerIds()
      console.log(`Waiting until ${ids.length} brokers are running.`)
      while (query('broker', 'list').filter(({ id, state }) => ids.includes(id) && state === 'running').length < ids.length)
        await sleep(POLL_MS)
    }
    
    /** Retries, because the quorum accepts one change at a time and a new controller may be joining by itself. */
    async function addVoters() {
      for (let attempt = 1; ; attempt++) {
        const { voters } = query('quorum', 'describe')
        const missing = idsBelow(controllers).filter((id) => !voters.some((voter) => voter.id === id))
        if (missing.length === 0 || kavka(['quorum', 'add', ...missing, '--yes'], 'inherit').status === 0) return
        if (attempt === VOTER_ATTEMPTS) throw new Error(`Failed to add the voters ${missing.join(', ')}.`)
        await sleep(POLL_MS)
      }
    }
    
    /** Returns the resulting quorum. */
    function removeSurplusVoters() {
      const quorum = query('quorum', 'describe')
      const surplus = quorum.voters.map(({ id }) => id).filter((id) => id >= controllers)
      if (surplus.length === 0) return quorum
      run('quorum', 'remove', ...surplus, '--yes')
      return { isDynamic: true }
    }
    
    /** The cluster runs one operation at a time. A command joins one of its own type, and replaces an automatic one. */
    function awaitOperationOtherThan(type) {
      const { operation } = query('cluster', 'rebalance', '--status')
      if (operation?.state === 'running' && operation.type !== type && !operation.isAutomatic)
        kavka(['cluster', 'rebalance', '--status', '--wait'], 'inherit')
    }
    
    /** The brokers that the cluster must have after the upgrade. */
    function brokerIds() {
      return idsBelow(processes).flatMap((index) => idsBelow(nodes).map((ordinal) => ordinal + index * ID_STEP))
    }
    
    function podNames() {
      return idsBelow(nodes || 0).map((ordinal) => `${NAME}-${ordinal}`)
    }
    
    function idsBelow(count) {
      return Array.from({ length: count }, (_, id) => id)
    }
    
    function run(...args) {
      if (kavka(args, 'inherit').status !== 0) throw new Error(`Failed to scale: kavka ${args.join(' ')} did not succeed.`)
    }
    
    function query(...args) {
      const { status, stdout, stderr } = kavka([...args, '--json'], 'pipe')
      if (status === 0) return JSON.parse(stdout)
      const hint = CLIENT_CONFIG ? '' : ' If the cluster uses TLS or SASL, set the chart value testClientConfig.'
      throw new Error(`${stderr}Failed to scale: kavka ${args.join(' ')} did not succeed.${hint}`)
    }
    
    function kavka(args, output) {
      if (output === 'inherit') console.log(`$ kavka ${args.join(' ')}`)
      const connection = ['--brokers', BROKERS, ...(CLIENT_CONFIG ? ['--command-config', CLIENT_CONFIG] : [])]
      const options = { stdio: ['ignore', output, output], encoding: 'utf8' }
      const result = spawnSync('kavka', [...args.map(String), ...connection], options)
      if (result.error !== undefined) throw result.error
      return result
    }
    
    async function statefulSetWhen(condition, holds) {
      console.log(`Waiting until ${condition}.`)
      for (;;) {
        const set = await kubernetes('GET', STATEFUL_SET)
        if (set !== null && holds(set)) {
          waitingFor = null
          return set
        }
        const pods = await unreadyPods()
        if (pods !== '' && pods !== waitingFor) console.log(pods)
        waitingFor = pods === '' ? null : pods
        await sleep(POLL_MS)
      }
    }
    
    /** Returns one line per pod. The Job that follows the installation knows no size, and reports nothing. */
    async function unreadyPods() {
      const lines = []
      for (const name of podNames()) {
        const pod = await kubernetes('GET', podPath(name))
        const problem = problemOf(pod)
        if (problem !== null) lines.push(`Pod ${name} ${problem}`)
      }
      return lines.join('\n')
    }
    
    async function readState() {
      const found = await kubernetes('GET', STATE)
      return found === null ? null : JSON.parse(found.data['state.json'])
    }
    
    /** The StatefulSet owns the state, so that `helm uninstall` deletes it. */
    function writeState({ metadata: { name, uid } }, state) {
      return kubernetes('PATCH', `${STATE}?fieldManager=kavka-scale&force=true`, {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: `${NAME}-state`, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name, uid }] },
        data: { 'state.json': JSON.stringify(state) },
      })
    }
    
    /** When Helm gives up on a hook, it deletes the Job's service account and role, but leaves the Job running. */
    function abandonedMessage(failure) {
      if (waitingFor === null)
        return `The Job has lost its permissions (${failure}), as it does when Helm times out. Repeat the upgrade with a longer --timeout.`
      return `The upgrade ended, probably by Helm's --timeout, while these pods were not ready:\n${waitingFor}\nFix the cause and repeat the upgrade, or run helm rollback.`
    }
  kubernetes-api.mjs: |
    // The Kubernetes client of the chart's Jobs.
    import { readFileSync } from 'node:fs'
    import { request } from 'node:https'
    import { setTimeout as sleep } from 'node:timers/promises'
    
    const { NAME, NAMESPACE, SERVICE_ACCOUNT } = process.env
    export const STATEFUL_SET = `/apis/apps/v1/namespaces/${NAMESPACE}/statefulsets/${NAME}`
    /** Covers the restart of an API server. */
    const API_RETRY_MS_MAX = 120_000
    const API_BACKOFF_MS_MAX = 10_000
    
    let wasAuthorized = false
    
    export function podPath(name) {
      return `/api/v1/namespaces/${NAMESPACE}/pods/${name}`
    }
    
    /** The number of controllers that the pods of the StatefulSet use. Earlier charts have no annotation. */
    export async function controllersOf({ metadata, spec }) {
      const variables = spec.template.spec.initContainers.flatMap(({ env = [] }) => env)
      const isFixed = variables.some(({ name }) => name === 'FIXED_CONTROLLERS')
      const fixed = isFixed ? await kubernetes('GET', `/api/v1/namespaces/${NAMESPACE}/configmaps/${NAME}-quorum`) : null
      const count = fixed?.data.controllers ?? metadata.annotations?.['kavka/controllers']
      return Number(count ?? variables.find(({ name }) => name === 'CONTROLLERS').value)
    }
    
    /** Returns null if the pod is ready. A terminating pod keeps its Ready condition for a while. */
    export function problemOf(pod) {
      if (pod === null) return 'does not exist'
      if (pod.metadata.deletionTimestamp) return 'is terminating'
      const { phase, conditions = [], initContainerStatuses = [], containerStatuses = [] } = pod.status
      if (conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) return null
      const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False')
      const waiting = [...initContainerStatuses, ...containerStatuses].find(({ state }) => state?.waiting)?.state.waiting
      const { reason, message } = unscheduled ?? waiting ?? { reason: 'not ready' }
      return `is ${phase}: ${reason}${message ? ` (${message})` : ''}`
    }
    
    /**
     * Sends an idempotent request, with retries. Returns null if the object to get or delete does not exist.
     * A PATCH with a whole object is a server-side apply. Any other PATCH is a merge patch.
     * An error has the HTTP `status`, or `isRevoked` if the Job has lost its permissions.
     */
    export async function kubernetes(method, path, body) {
      const deadlineMs = Date.now() + API_RETRY_MS_MAX
      for (let attempt = 0; ; attempt++) {
        const { status, text, retryAfterMs } = await send(method, path, body).catch(({ message }) => ({ text: message }))
        if (status === 404 && method !== 'PATCH') return null
        // The precondition has failed: the name now belongs to a newer object.
        if (status === 409 && method === 'DELETE') return null
        if (status < 300) {
          wasAuthorized = true
          return JSON.parse(text)
        }
        if ((status === 401 || status === 403) && wasAuthorized)
          throw Object.assign(new Error(`${method} ${path} returned ${status}`), { isRevoked: true })
        const failure =
          status === undefined
            ? `Failed to reach the Kubernetes API: ${text}`
            : `${method} ${path} returned ${status}: ${text}`
        const isTransient = status === undefined || status === 429 || status >= 500
        if (!isTransient || Date.now() >= deadlineMs) throw Object.assign(new Error(failure), { status })
        console.log(`${failure.trim()}; retrying`)
        await sleep(Math.min(API_BACKOFF_MS_MAX, retryAfterMs || 250 * 2 ** attempt))
      }
    }
    
    async function send(method, path, body) {
      const patchType = body?.kind ? 'application/apply-patch+yaml' : 'application/merge-patch+json'
      const content = body ? JSON.stringify(body) : ''
      const options = {
        host: process.env.KUBERNETES_SERVICE_HOST,
        port: process.env.KUBERNETES_SERVICE_PORT,
        method,
        path,
        ca: readFileSync(`${SERVICE_ACCOUNT}/ca.crt`),
        headers: {
          authorization: `Bearer ${readFileSync(`${SERVICE_ACCOUNT}/token`, 'utf8')}`,
          'content-type': method === 'PATCH' ? patchType : 'application/json',
          'content-length': Buffer.byteLength(content),
        },
        // A kept connection would expire unnoticed while a command blocks the event loop.
        agent: false,
        signal: AbortSignal.timeout(30_000),
      }
      const response = await new Promise((resolve, reject) => {
        request(options, resolve).on('error', reject).end(content)
      })
      const text = Buffer.concat(await response.toArray()).toString()
      return { status: response.statusCode, text, retryAfterMs: Number(response.headers['retry-after']) * 1_000 }
    }
---
# Source: kavka/templates/validation.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-kavka-validate
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-3"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    argocd.argoproj.io/hook: PreSync
    argocd.argoproj.io/sync-wave: "-3"
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
data:
  controllers: "3"
  server.properties: |
    controller.listener.names=CONTROLLER
    default.replication.factor=3
    initial.broker.registration.timeout.ms=2147483647
    inter.broker.listener.name=PLAINTEXT
    kavka.http.port=8080
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
    log.dirs=/var/lib/kafka/data
    min.insync.replicas=2
    offsets.topic.replication.factor=3
    share.coordinator.state.topic.min.isr=2
    share.coordinator.state.topic.replication.factor=3
    transaction.state.log.min.isr=2
    transaction.state.log.replication.factor=3
  node-properties.mjs: |
    // Runs before a node starts. Derives the node-specific properties from the pod's name, its volume and the host's zone.
    import { existsSync, readFileSync, writeFileSync } from 'node:fs'
    import { request } from 'node:https'
    import { dirname } from 'node:path'
    
    const { POD_NAME, DOMAIN, CONTROLLERS, EXTERNAL_ADDRESSES, MACHINE, RACK_LABEL, STATE_FILE } = process.env
    /** Set if scaling is disabled. It comes from an immutable ConfigMap, so no upgrade changes it. */
    const { FIXED_CONTROLLERS } = process.env
    const [from, to] = process.argv.slice(2)
    const id = Number(POD_NAME.slice(POD_NAME.lastIndexOf('-') + 1))
    const isController = id < Number(FIXED_CONTROLLERS ?? CONTROLLERS)
    const external = EXTERNAL_ADDRESSES?.split(',')[id]
    
    const shared = readFileSync(from, 'utf8').trim()
    
    const own = {
      ...Object.fromEntries(Object.entries(quorum()).filter(([key]) => configured(key) === undefined)),
      'node.id': id,
      'process.roles': isController ? 'broker,controller' : 'broker',
      listeners: [
        'PLAINTEXT://:9092',
        ...(isController ? ['CONTROLLER://:9093'] : []),
        ...(external ? ['EXTERNAL://:9094'] : []),
      ],
      'advertised.listeners': [`PLAINTEXT://${POD_NAME}.${DOMAIN}:9092`, ...(external ? [`EXTERNAL://${external}`] : [])],
      ...(RACK_LABEL ? await rack() : {}),
    }
    writeFileSync(
      to,
      `${shared}\n${Object.entries(own)
        .map(([key, value]) => `${key}=${value}\n`)
        .join('')}`,
    )
    
    /** files/scale.mjs describes the state. Without one, the cluster is new or comes from an earlier chart. */
    function quorum() {
      const state = STATE_FILE && existsSync(STATE_FILE) ? JSON.parse(readFileSync(STATE_FILE, 'utf8')) : null
      const controllers = Number(FIXED_CONTROLLERS ?? readFileSync(`${dirname(from)}/controllers`, 'utf8'))
      const staticControllers = state?.staticControllers ?? controllers
      const directory = configured('metadata.log.dir') ?? configured('log.dirs').split(',')[0]
      const isDynamic = state?.isDynamic || existsSync(`${directory}/dynamic-quorum.properties`)
      const isGrowing = controllers > staticControllers || (isController && id >= staticControllers)
      const voters = addresses(staticControllers).map((address, voter) => `${voter}@${address}`)
      return {
        // The cluster ID of a static quorum is derived from this list, so the list must never change.
        ...(!isDynamic && { 'controller.quorum.voters': voters }),
        ...((isDynamic || isGrowing) && { 'controller.quorum.bootstrap.servers': addresses(controllers) }),
        // A voter that has lost its volume replaces itself.
        ...(isDynamic && isController && { 'controller.quorum.auto.join.enable': true }),
        ...(state !== null && { 'kavka.cluster.creation.enable': false }),
      }
    }
    
    function addresses(count) {
      const name = POD_NAME.slice(0, POD_NAME.lastIndexOf('-'))
      return Array.from({ length: count }, (_, ordinal) => `${name}-${ordinal}.${DOMAIN}:9093`)
    }
    
    function configured(key) {
      const line = shared.split('\n').find((one) => one.startsWith(`${key}=`))
      return line?.slice(key.length + 1)
    }
    
    /** If the Kubernetes API is unavailable, the node starts without a rack instead of failing. */
    async function rack() {
      try {
        const { metadata } = await machine()
        const zone = metadata.labels?.[RACK_LABEL]
        if (zone === undefined) console.log(`${MACHINE} has no label ${RACK_LABEL}: this node has no rack`)
        return zone === undefined ? {} : { 'broker.rack': zone }
      } catch ({ message }) {
        console.error(`The zone of ${MACHINE} is unknown, so this node has no rack until it is started again: ${message}`)
        return {}
      }
    }
    
    function machine() {
      const secrets = '/var/run/secrets/kubernetes.io/serviceaccount'
      const options = {
        ca: readFileSync(`${secrets}/ca.crt`),
        headers: { authorization: `Bearer ${readFileSync(`${secrets}/token`, 'utf8')}` },
        timeout: 10_000,
      }
      return new Promise((resolve, reject) => {
        const asked = request(`https://kubernetes.default.svc/api/v1/nodes/${MACHINE}`, options, async (response) => {
          const text = Buffer.concat(await response.toArray()).toString()
          if (response.statusCode === 200) resolve(JSON.parse(text))
          else reject(new Error(`Kubernetes answered ${response.statusCode}`))
        })
        asked
          .on('timeout', () => asked.destroy(new Error('Kubernetes did not answer within 10 s')))
          .on('error', reject)
          .end()
      })
    }
  validate.sh: |
    # Checks each properties file in the directory $1 with the image that the nodes are about to run.
    set -u
    
    for file in "$1"/*.properties; do
      if ! kavka server --check "$file"; then
        echo "The new configuration is invalid. No pod was changed."
        exit 1
      fi
    done
---
# Source: kavka/templates/rollout.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  annotations:
    argocd.argoproj.io/hook: PreSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    argocd.argoproj.io/sync-wave: "1"
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "1"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-prepare
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [shop-kavka], verbs: [get, patch]}
  - {apiGroups: [batch], resources: [jobs], resourceNames: [shop-kavka-restart], verbs: [get, delete]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [shop-kavka-quorum], verbs: [get]}
---
# Source: kavka/templates/rollout.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  annotations:
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
    argocd.argoproj.io/sync-wave: "0"
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-weight: "-3"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-restart
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [shop-kavka], verbs: [get, patch]}
  - {apiGroups: [""], resources: [pods], resourceNames: ["shop-kavka-0","shop-kavka-1","shop-kavka-2"], verbs: [get, delete]}
  # The Job makes itself the owner of these objects, so that they are deleted with it.
  - {apiGroups: [""], resources: [serviceaccounts, configmaps], resourceNames: [shop-kavka-restart], verbs: [patch, delete]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], resourceNames: [shop-kavka-restart], verbs: [patch, delete]}
---
# Source: kavka/templates/scaling.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  annotations:
    argocd.argoproj.io/hook: PreSync,PostSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    argocd.argoproj.io/sync-wave: "-1"
    helm.sh/hook: pre-upgrade,pre-rollback,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "-1"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-scale
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [shop-kavka]
    verbs: [get]
  # On OpenShift, changing the owner of an object needs the permission to delete it.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [shop-kavka-state]
    verbs: [get, create, patch, delete]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [shop-kavka, shop-kavka-quorum]
    verbs: [get]
  # The Job names the pods that it waits for.
  - apiGroups: [""]
    resources: [pods]
    resourceNames: ["shop-kavka-0","shop-kavka-1","shop-kavka-2"]
    verbs: [get]
---
# Source: kavka/templates/rollout.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  annotations:
    argocd.argoproj.io/hook: PreSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    argocd.argoproj.io/sync-wave: "1"
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "1"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-prepare
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-kavka-prepare}
subjects:
  - {kind: ServiceAccount, name: shop-kavka-prepare, namespace: streams}
---
# Source: kavka/templates/rollout.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  annotations:
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
    argocd.argoproj.io/sync-wave: "0"
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-weight: "-3"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-restart
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-kavka-restart}
subjects:
  - {kind: ServiceAccount, name: shop-kavka-restart, namespace: streams}
---
# Source: kavka/templates/scaling.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  annotations:
    argocd.argoproj.io/hook: PreSync,PostSync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    argocd.argoproj.io/sync-wave: "-1"
    helm.sh/hook: pre-upgrade,pre-rollback,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "-1"
  labels:
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: kavka
    app.kubernetes.io/version: 0.8.0
    helm.sh/chart: kavka-0.8.0
  name: shop-kavka-scale
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-kavka-scale}
subjects:
  - {kind: ServiceAccount, name: shop-kavka-scale, namespace: streams}
---
# Source: kavka/templates/tests/write-and-read.yaml
# `helm test`: creates a topic, then produces and consumes one record.
apiVersion: v1
kind: Pod
metadata:
  name: shop-kavka-test
  labels:
    helm.sh/chart: kavka-0.8.0
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  securityContext:
    fsGroup: 1000
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: kavka:0.8.0
      imagePullPolicy: IfNotPresent
      command:
        - sh
        - -ec
        - |
          kafka-topics --bootstrap-server "$SERVER" --create --if-not-exists --topic helm-test
          echo "$(date)" | kafka-console-producer --bootstrap-server "$SERVER" --topic helm-test
          kafka-console-consumer --bootstrap-server "$SERVER" --topic helm-test --from-beginning --max-messages 1 --timeout-ms 30000
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop: [ALL]
      env:
        - name: SERVER
          value: shop-kavka:9092
---
# Source: kavka/templates/rollout.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: shop-kavka-prepare
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: "2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    argocd.argoproj.io/hook: PreSync
    argocd.argoproj.io/sync-wave: "2"
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Helm does not delete a Job that has failed, or that has finished after the timeout.
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      # These labels differ from the selector of the nodes, so that no Service routes to this pod.
      labels:
        app.kubernetes.io/name: kavka-scale
        app.kubernetes.io/instance: shop
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      # A script of the chart is process 1 and ignores SIGTERM. It can be killed at any point.
      terminationGracePeriodSeconds: 1
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: shop-kavka-prepare
      containers:
        - name: prepare
          image: kavka:0.8.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              cpu: "1"
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [node, /etc/kavka/rollout/rollout.mjs, prepare]
          env:
            - {name: NAME, value: "shop-kavka"}
            - {name: NAMESPACE, value: "streams"}
            - {name: SERVICE_ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount}
            - {name: CLAIM_TEMPLATES, value: "[{\"metadata\":{\"name\":\"data\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"100Gi\"}}}}]"}
          volumeMounts:
            - {name: rollout, mountPath: /etc/kavka/rollout}
      volumes:
        - {name: rollout, configMap: {name: shop-kavka-prepare}}
---
# Source: kavka/templates/rollout.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: shop-kavka-restart
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-weight: "-2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/sync-wave: "0"
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 3
  # Helm does not delete a Job that has failed, or that has finished after the timeout.
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      # These labels differ from the selector of the nodes, so that no Service routes to this pod.
      labels:
        app.kubernetes.io/name: kavka-scale
        app.kubernetes.io/instance: shop
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      # A script of the chart is process 1 and ignores SIGTERM. It can be killed at any point.
      terminationGracePeriodSeconds: 1
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: shop-kavka-restart
      containers:
        - name: restart
          image: kavka:0.8.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              cpu: "1"
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [node, /etc/kavka/rollout/rollout.mjs, restart]
          env:
            - {name: NAME, value: "shop-kavka"}
            - {name: NAMESPACE, value: "streams"}
            - {name: SERVICE_ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount}
            - name: JOB_UID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['controller-uid']"}}
          volumeMounts:
            - {name: rollout, mountPath: /etc/kavka/rollout}
      volumes:
        - {name: rollout, configMap: {name: shop-kavka-restart}}
---
# Source: kavka/templates/scaling.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: shop-kavka-scale-after
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-weight: "0"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    argocd.argoproj.io/hook: PostSync
    argocd.argoproj.io/sync-wave: "0"
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # A refusal must fail the upgrade promptly. The steps after the upgrade are retried.
  backoffLimit: 3
  template:
    metadata:
      # These labels differ from the selector of the nodes, so that no Service routes to this pod.
      labels:
        app.kubernetes.io/name: kavka-scale
        app.kubernetes.io/instance: shop
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      # A script of the chart is process 1 and ignores SIGTERM. It can be killed at any point.
      terminationGracePeriodSeconds: 1
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: shop-kavka-scale
      containers:
        - name: scale
          image: kavka:0.8.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              cpu: "1"
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [node, /etc/kavka/scale/scale.mjs, after]
          env:
            - {name: NAME, value: "shop-kavka"}
            - {name: NAMESPACE, value: "streams"}
            - {name: SERVICE_ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount}
            - {name: NODES, value: "3"}
            - {name: CONTROLLERS, value: "3"}
            - {name: PROCESSES, value: "1"}
            - {name: REPLICATION_FACTOR, value: "3"}
            - {name: BROKERS, value: "shop-kavka-0.shop-kavka-nodes.streams.svc.cluster.local:9092,shop-kavka-1.shop-kavka-nodes.streams.svc.cluster.local:9092,shop-kavka-2.shop-kavka-nodes.streams.svc.cluster.local:9092"}
          volumeMounts:
            - {name: scale, mountPath: /etc/kavka/scale}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: scale
          configMap:
            name: shop-kavka-scale
        - name: tmp
          emptyDir: {}
---
# Source: kavka/templates/scaling.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: shop-kavka-scale-before
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: "0"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    argocd.argoproj.io/hook: PreSync
    argocd.argoproj.io/sync-wave: "0"
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # A refusal must fail the upgrade promptly. The steps after the upgrade are retried.
  backoffLimit: 0
  template:
    metadata:
      # These labels differ from the selector of the nodes, so that no Service routes to this pod.
      labels:
        app.kubernetes.io/name: kavka-scale
        app.kubernetes.io/instance: shop
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      # A script of the chart is process 1 and ignores SIGTERM. It can be killed at any point.
      terminationGracePeriodSeconds: 1
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: shop-kavka-scale
      containers:
        - name: scale
          image: kavka:0.8.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              cpu: "1"
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [node, /etc/kavka/scale/scale.mjs, before]
          env:
            - {name: NAME, value: "shop-kavka"}
            - {name: NAMESPACE, value: "streams"}
            - {name: SERVICE_ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount}
            - {name: NODES, value: "3"}
            - {name: CONTROLLERS, value: "3"}
            - {name: PROCESSES, value: "1"}
            - {name: REPLICATION_FACTOR, value: "3"}
            - {name: BROKERS, value: "shop-kavka-0.shop-kavka-nodes.streams.svc.cluster.local:9092,shop-kavka-1.shop-kavka-nodes.streams.svc.cluster.local:9092,shop-kavka-2.shop-kavka-nodes.streams.svc.cluster.local:9092"}
            - {name: VALUES_CHECKSUM, value: "444ba9d0bba1d06edc25c4ba85377399c62d3e911c8684ff1897850efa04af09"}
          volumeMounts:
            - {name: scale, mountPath: /etc/kavka/scale}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: scale
          configMap:
            name: shop-kavka-scale
        - name: tmp
          emptyDir: {}
---
# Source: kavka/templates/validation.yaml
# Runs before the nodes' ConfigMap changes, because every pod that restarts reads that ConfigMap.
apiVersion: batch/v1
kind: Job
metadata:
  name: shop-kavka-validate
  labels:
    app.kubernetes.io/name: kavka
    app.kubernetes.io/instance: shop
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: kavka-0.8.0
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    argocd.argoproj.io/hook: PreSync
    argocd.argoproj.io/sync-wave: "-2"
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      # These labels differ from the selector of the nodes, so that no Service routes to this pod.
      labels:
        app.kubernetes.io/name: kavka-scale
        app.kubernetes.io/instance: shop
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      # A script of the chart is process 1 and ignores SIGTERM. It can be killed at any point.
      terminationGracePeriodSeconds: 1
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      automountServiceAccountToken: false
      # As in a node's pod, the user's variables apply only to the second step.
      # The state is not mounted, because it lists the former voters until the scaling Job has run.
      initContainers:
        - name: properties-0
          image: kavka:0.8.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              cpu: "1"
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [node, /etc/kavka/cluster/node-properties.mjs, /etc/kavka/cluster/server.properties, /etc/kavka/node/0.properties]
          env:
            - {name: POD_NAME, value: shop-kavka-0}
            - name: DOMAIN
              value: shop-kavka-nodes.streams.svc.cluster.local
            # Pods below this ordinal are controllers. Growing from one node to three keeps the value and restarts no pod.
            - name: CONTROLLERS
              value: "3"
            - {name: STATE_FILE, value: /etc/kavka/state/state.json}
          volumeMounts:
            - {name: cluster, mountPath: /etc/kavka/cluster}
            - {name: node, mountPath: /etc/kavka/node}
      containers:
        - name: validate
          image: kavka:0.8.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              cpu: "1"
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [sh, /etc/kavka/cluster/validate.sh, /etc/kavka/node]
          volumeMounts:
            - {name: cluster, mountPath: /etc/kavka/cluster}
            - {name: node, mountPath: /etc/kavka/node}
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: cluster, configMap: {name: shop-kavka-validate}}
        - {name: node, emptyDir: {}}
        - {name: data, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
