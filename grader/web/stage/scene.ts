/** What a host asks the stage to draw. `stage.browser.ts` draws it, and keeps no state of the run. */
import type { TemplateResult } from 'lit-html';
import type { NodeId } from '#contract';
import type { NodeState, Phrase } from '../../engine/trace/stage.ts';
import type { Layout } from '../../grading/course/playground.ts';

export interface Scene {
  readonly layout: Layout;
  readonly nodes: readonly SceneNode[];
  /** Oldest first. Two equal messages are two items. */
  readonly messages: readonly SceneMessage[];
  /** The links that are cut, in each direction. */
  readonly cuts: readonly (readonly [from: NodeId, to: NodeId])[];
  /** Removes the cuts. Its button stands at the tear. */
  readonly heal?: SceneMove | undefined;
  /** The time that the timers' dials show, in µs. */
  readonly now?: number | undefined;
  /** How the run got here from the last scene, which decides how envelopes travel. Default: they only fade. */
  readonly motion?: 'forward' | 'backward' | undefined;
  /** The keys of messages that have gone without arriving. */
  readonly dropped?: readonly string[] | undefined;
  /** While there is one, the messages in flight are hidden until the user asks for them. */
  readonly blame?: Blame | undefined;
}

export interface SceneNode extends NodeState {
  /** Takes the place of its role: "paused", "not started". Default: "crashed" if it is down. */
  readonly condition?: string | undefined;
  /** Its next timer, as a dial that empties. `due` is in µs, and `ms` is its whole length. */
  readonly timer?: { readonly name: string; readonly ms: number; readonly due: number } | undefined;
  /** Buttons at the node. They keep their places best if the one that is always there comes last. */
  readonly moves?: readonly SceneMove[] | undefined;
  /** Messages that it has received, and that can be delivered again. One button opens them all. */
  readonly received?: readonly SceneMessage[] | undefined;
  /** More controls. A click on the node opens them, below its state in full. */
  readonly menu?: (() => TemplateResult) | undefined;
  readonly isSelected?: boolean | undefined;
}

export interface SceneMessage {
  /** Unique, and the same for as long as this message is in flight. */
  readonly key: string;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly phrase: Phrase;
  /** Its fields as they are. They appear on hover and focus. */
  readonly raw: string;
  /** Takes the place of "s1 to s2": "sent in move 3". */
  readonly note?: string | undefined;
  readonly isLost?: boolean | undefined;
  /** What a click does, unless it has a menu. */
  readonly move?: Omit<SceneMove, 'label' | 'icon'> | undefined;
  /** Controls that a click opens. */
  readonly menu?: (() => TemplateResult) | undefined;
  readonly isSelected?: boolean | undefined;
}

export interface SceneMove {
  /** Unique at its node. The button has it as `data-move`. */
  readonly name: string;
  readonly label: string;
  readonly icon: 'timer' | 'crash' | 'restart' | 'request' | 'check';
  /** Why it is not allowed now. The button then only looks disabled: `make` is still called, and should say why. */
  readonly refusal?: string | undefined;
  /** The tutorial asks for it. */
  readonly isSuggested?: boolean | undefined;
  readonly make: () => void;
}

/** The nodes and messages that decided a run. */
export interface Blame {
  /** Red for a violation, and green for an attack that has failed. */
  readonly outcome: 'violated' | 'held';
  /** They are outlined and joined. */
  readonly nodes: readonly NodeId[];
  /** They may have been delivered long ago. One that is still in flight has the same key as there. */
  readonly messages: readonly SceneMessage[];
  readonly former?: readonly FormerState[] | undefined;
}

/** Why a node is blamed, if its present state no longer shows that. */
export interface FormerState {
  readonly node: NodeId;
  /** "was leader" */
  readonly words: string;
  readonly hadAuthority: boolean;
}

export interface StageOptions {
  /** Every field and move stays in view, even if the stage then has to scroll. A challenge needs them all. */
  readonly showsAllFields?: boolean | undefined;
  /** The nodes always take their smallest form, and stand in a column only if nothing else fits. */
  readonly isCompact?: boolean | undefined;
  /** Called when the user opens a node or a message, and with undefined when that closes. */
  readonly onSelect?:
    | ((selected: { readonly node: NodeId } | { readonly message: string } | undefined) => void)
    | undefined;
}
