/** Draws one node: its memory on top of its disk. Screen readers get `stateWords` instead. */
import { html, nothing, svg } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import type { NodeId } from '#contract';
import type { StageField, StageValue, Tile } from '../../engine/trace/stage.ts';
import { clamp } from './geometry.ts';
import { icon } from './icons.browser.ts';
import type { SceneMove, SceneNode } from './scene.ts';
import { conditionOf, differs, valueWords } from './words.ts';

/** From large to small. A tiny node shows only its first fields, and a click shows the rest. */
export type Form = 'full' | 'small' | 'tiny';

export type Part = 'memory' | 'disk';

export interface CardOptions {
  readonly form: Form;
  /** In µs. */
  readonly now: number | undefined;
  /** The senders of the blamed messages that it has received. Their seats are marked. */
  readonly blamedSenders: readonly NodeId[];
  /** What stands at the right end of its heading, instead of its timer. */
  readonly inHeading?: unknown;
}

/** Terms get the colours in turn. */
const TINTS = 4;
export const tintOf = (term: number): string => `tint-${Math.abs(Math.trunc(term)) % TINTS}`;

/** The letters that fit into one line of a tiny node. */
const TINY_LETTERS = 17;
const TINY_TILES = 3;

export function card(node: SceneNode, options: CardOptions) {
  const { id, isUp, role, fields } = node;
  const { form, inHeading } = options;
  const authority = isUp ? role.authority : undefined;
  const [inMemory, onDisk] =
    form === 'tiny' ? tinyFields(fields) : [fieldsIn('memory', fields), fieldsIn('disk', fields)];
  const loss = node.condition === undefined ? html`${icon('crash')}memory lost` : nothing;
  const lost = form === 'tiny' ? nothing : html`<p class="stage-lost" aria-hidden="true">${loss}</p>`;
  const memory = inMemory.length === 0 ? nothing : row('memory', inMemory, options);
  return html`<div class=${classMap({ 'stage-card': true, 'is-down': !isUp, [`authority-${authority}`]: true })}>
    ${authority === undefined ? nothing : crown}
    <div class="stage-memory">
      <div class="stage-heading">
        <p aria-hidden="true"><b>${id}</b> <span>${conditionOf(node)}</span></p>
        ${inHeading ?? dial(node, options.now)}
      </div>
      ${isUp ? memory : lost}
    </div>
    <div class="stage-disk">${row('disk', onDisk, options)}</div>
  </div>`;
}

const crown = html`<svg class="stage-crown" viewBox="0 0 42 30" aria-hidden="true">
  <path d="M5 30 2 7l11 9 8-14 8 14 11-9-3 23"/></svg>`;

/**
 * Those that both parts have come first, so that they get the same columns in both. A log comes last, even after a
 * crash has left nothing to share, so that the disk keeps its shape.
 */
function fieldsIn(part: Part, fields: readonly StageField[]): StageField[] {
  const rankOf = ({ memory, disk }: StageField) => {
    if (memory !== undefined && disk !== undefined) return 0;
    return isLog(disk) ? 2 : 1;
  };
  return fields.filter((it) => it[part] !== undefined).sort((a, b) => rankOf(a) - rankOf(b));
}

const isLog = (value: StageValue | undefined): boolean =>
  typeof value === 'object' && value.kind === 'tiles' && value.tiles.some(({ term }) => term !== undefined);

/** One line for each part. A value that is the same in both appears only on the disk. */
function tinyFields(fields: readonly StageField[]): [StageField[], StageField[]] {
  const lineOf = (part: Part, candidates: readonly StageField[]) => {
    let letters = 0;
    return candidates
      .map((field) => ({ ...field, [part]: abridged(field[part] ?? '') }))
      .filter((field, place) => {
        letters += lettersOf(field.label, field[part] ?? '') + 1;
        return place === 0 || letters <= TINY_LETTERS + 1;
      });
  };
  const onlyInMemory = fields.filter((it) => it.memory !== undefined && (it.disk === undefined || differs(it)));
  const onDisk = fields.filter((it) => it.disk !== undefined);
  return [lineOf('memory', onlyInMemory), lineOf('disk', onDisk)];
}

function abridged(value: StageValue): StageValue {
  if (typeof value === 'string' || value.kind !== 'tiles') return value;
  const last = value.tiles.slice(isLog(value) ? -TINY_TILES : -1);
  const tiles = last.map(({ text, ...tile }) => (tile.term === undefined ? { ...tile, text } : tile));
  return { ...value, tiles, omitted: (value.omitted ?? 0) + value.tiles.length - tiles.length };
}

/** Roughly how wide a field is in a tiny node. */
function lettersOf(label: string, value: StageValue): number {
  if (typeof value === 'string') return label.length + value.length;
  if (value.kind === 'term') return valueWords(value).length + 2;
  if (value.kind === 'seats') return label.length + 4 * Math.max(value.needed, value.filled.length);
  return value.tiles.reduce((sum, { text = '' }) => sum + text.length + 3, value.omitted ? 3 : label.length);
}

function row(part: Part, fields: readonly StageField[], options: CardOptions) {
  const empty = html`<p class="stage-empty">nothing stored</p>`;
  return html`<div class="stage-row" aria-hidden="true">
    ${options.form === 'tiny' ? nothing : html`<span class="stage-part">${icon(part)}<span>${part}</span></span>`}
    <div class="stage-fields">${fields.length === 0 ? empty : fields.map((it) => cell(part, it, options))}</div>
  </div>`;
}

/** The other part's value is there too, but has no height. It makes both cells equally wide. */
function cell(part: Part, field: StageField, options: CardOptions) {
  const { label, [part]: value = '' } = field;
  const other = options.form === 'tiny' ? undefined : field[part === 'memory' ? 'disk' : 'memory'];
  const kind = typeof value === 'string' ? 'word' : value.kind;
  const classes = { 'stage-field': true, [`has-${kind}`]: true, differs: differs(field) };
  const unequal = html`<span class="stage-unequal">${icon('unequal')}disk</span>`;
  return html`<div class=${classMap(classes)} data-field="${part} ${label}">
    <small>${label}</small>
    <div class="stage-value">${shape(value, options)}</div>
    ${other === undefined ? nothing : html`<div class="stage-value is-spacer">${shape(other, options)}</div>`}
    ${differs(field) && part === 'memory' ? unequal : nothing}
  </div>`;
}

function shape(value: StageValue, { blamedSenders }: CardOptions) {
  if (typeof value === 'string') return html`<span class="stage-word">${value}</span>`;
  if (value.kind === 'term') return html`<span class="stage-term ${tintOf(value.number)}">${valueWords(value)}</span>`;
  if (value.kind === 'seats') {
    const seat = (id: NodeId) =>
      html`<span class="stage-seat ${blamedSenders.includes(id) ? 'is-blamed' : ''}">${id}</span>`;
    const free = Array(Math.max(0, value.needed - value.filled.length)).fill(
      html`<span class="stage-seat is-free"></span>`,
    );
    return [...value.filled.map(seat), ...free];
  }
  if (value.tiles.length === 0 && !value.omitted) return html`<span class="stage-word is-quiet">empty</span>`;
  const earlier = value.omitted ? html`<span class="stage-word is-quiet">${value.omitted}+</span>` : nothing;
  return [earlier, ...value.tiles.map(tile)];
}

function tile({ term, text, isCommitted = false }: Tile) {
  const tint = term === undefined ? 'is-plain' : tintOf(term);
  return html`<span class=${classMap({ 'stage-tile': true, [tint]: true, 'is-committed': isCommitted })}
    >${term === undefined ? nothing : html`<b>${term}</b>`}
    ${text === undefined ? nothing : html`<span>${text}</span>`}</span>`;
}

function dial({ timer, isUp }: SceneNode, now: number | undefined) {
  if (timer === undefined || now === undefined || !isUp) return nothing;
  const left = clamp((timer.due - now) / (1000 * timer.ms || 1), 0, 1);
  // A stroke as wide as the circle makes a slice of a pie.
  return html`<svg class="stage-dial" viewBox="-12 -12 24 24" aria-hidden="true">${svg`<title>${timer.name}</title>
    <circle r="10.5" stroke-width="1.5"/>
    <circle class="stage-slice" r="4" stroke-width="8" pathLength="1"
      stroke-dasharray="${left} 1" transform="rotate(-90)"/>`}
  </svg>`;
}

/** A refused move only looks disabled, so that it can be reached and pressed to find out why. `at`: its node. */
export function moveButton(move: SceneMove, at?: NodeId) {
  const { name, label, refusal, isSuggested = false } = move;
  return html`<button type="button" class=${classMap({ 'stage-move': true, 'is-suggested': isSuggested })}
    data-move=${name} title=${refusal ?? nothing} aria-disabled=${refusal === undefined ? nothing : 'true'}
    aria-current=${isSuggested ? 'step' : nothing} aria-label=${at === undefined ? nothing : `${label}, ${at}`}
    @click=${() => move.make()}>${icon(move.icon)}<span>${label}</span></button>`;
}
