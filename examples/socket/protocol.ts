export interface Draft {
  readonly topic: string;
  readonly text: string;
}

export interface Message extends Draft {
  /** Increases with each message. */
  readonly seq: number;
}

/** Selects a topic's messages whose `seq` is greater than `after`. */
export interface Cursor {
  readonly topic: string;
  readonly after: number;
}
