/** The most events that wait for their first listener. Older ones are dropped. */
export const WAITING_MAX = 1024;

type Listener = (...args: unknown[]) => void;

/** Runs the game's code, and reports its error as uncaught, without leaving the SDK halfway through a frame. */
export function guarded(callback: () => void): void {
  try {
    callback();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}

/** A source of typed events. E maps each event's name to its listener's parameters. */
export class Emitter<E extends Record<keyof E, unknown[]>> {
  private readonly listeners = new Map<keyof E, Listener[]>();
  private readonly waiting = new Map<keyof E, unknown[][]>();

  /** Adds a listener, and returns a function that removes it. */
  on<K extends keyof E>(name: K, listener: (...args: E[K]) => void): () => void {
    const added: Listener = (...args) => listener(...(args as E[K]));
    this.listeners.set(name, [...(this.listeners.get(name) ?? []), added]);
    queueMicrotask(() => this.listened(name)); // lets the caller add its other listeners first
    return () => void this.listeners.set(name, this.listeners.get(name)?.filter((other) => other !== added) ?? []);
  }

  /** @internal */
  hasListener(name: keyof E): boolean {
    return !!this.listeners.get(name)?.length;
  }

  /**
   * The events that have a listener.
   * @internal
   */
  get names(): string[] {
    return [...this.listeners.keys()].filter((name) => this.hasListener(name)).map(String);
  }

  /** @internal */
  emit<K extends keyof E>(name: K, ...args: E[K]): void {
    for (const listener of this.listeners.get(name) ?? []) guarded(() => listener(...args));
  }

  /**
   * Like emit, but keeps the event if the game has not added a listener for it yet.
   * @internal
   */
  deliver<K extends keyof E>(name: K, ...args: E[K]): void {
    const queue = this.waiting.get(name);
    if (!queue && this.listeners.has(name)) this.emit(name, ...args);
    else if (!queue) this.waiting.set(name, [args]);
    else if (queue.push(args) > WAITING_MAX) queue.shift();
  }

  /** @internal */
  protected listened(name: keyof E): void {
    if (!this.hasListener(name)) return void this.listeners.delete(name); // it was removed at once, as React does
    const queue = this.waiting.get(name) ?? [];
    this.waiting.delete(name);
    for (const args of queue) this.emit(name, ...(args as E[keyof E]));
  }
}
