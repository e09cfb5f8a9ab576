/** Jobs that wait for a thread. Owners are served in turn, so one connection's backlog does not delay the others. */
export class JobQueue<Job extends { readonly owner: string }> {
  /** In the order in which the owners are served. No queue is empty. */
  readonly #byOwner = new Map<string, Job[]>()

  get isEmpty(): boolean {
    return this.#byOwner.size === 0
  }

  add(job: Job): void {
    const jobs = this.#byOwner.get(job.owner)
    if (jobs === undefined) this.#byOwner.set(job.owner, [job])
    else jobs.push(job)
  }

  take(): Job | undefined {
    for (const [owner, jobs] of this.#byOwner) {
      this.#byOwner.delete(owner)
      if (jobs.length > 1) this.#byOwner.set(owner, jobs)
      return jobs.shift()
    }
    return undefined
  }
}
