// The bound on the reads of a cache.

/** A semaphore whose callers wait in order, each until its own deadline. */
export class Slots {
  readonly #waiting = new Set<() => void>();
  #free: number;

  constructor(count: number) {
    this.#free = count;
  }

  /** Whether the caller has got a slot before `late` resolved. */
  acquire(late: Promise<unknown>): Promise<boolean> {
    if (this.#free > 0) {
      this.#free -= 1;
      return Promise.resolve(true);
    }
    return new Promise((resolve) => {
      const grant = () => resolve(true);
      this.#waiting.add(grant);
      void late.then(() => this.#waiting.delete(grant) && resolve(false));
    });
  }

  release(): void {
    const [grant] = this.#waiting;
    if (!grant) return void (this.#free += 1);
    this.#waiting.delete(grant);
    grant();
  }
}
