/** `inconclusive` means that the test could not judge, for example because the cluster was unhealthy at the start. */
export type Outcome = 'passed' | 'violated' | 'inconclusive'

export const EXIT_CODES: Readonly<Record<Outcome, number>> = { passed: 0, violated: 1, inconclusive: 2 }
