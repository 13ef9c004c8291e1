/** A student's adjustments for one lab, and the form that adds one. */
import { html, nothing } from 'lit-html';
import { live } from 'lit-html/directives/live.js';
import { type AdjustmentEdit, type LabWork, type Line, NOBODY, type StudentPage } from './api.ts';
import { type Host, onSubmit } from './host.browser.ts';

interface Kind {
  readonly label: string;
  /** The label of the value's field, and examples. Undefined if the kind has no value. */
  readonly value?: readonly [label: string, examples: string];
  readonly effect: string;
}

const kinds: Readonly<Record<string, Kind>> = {
  points: {
    label: 'Add or deduct points',
    value: ['Points', '+5 or -5'],
    effect: 'They stay on top of any regrade, and leave the bonus alone.',
  },
  extension: {
    label: 'Extend the deadline',
    value: ['Until', '3 days, or 2027-03-05 23:59'],
    effect: 'The longest extension counts.',
  },
  submitted: {
    label: 'Set the time of submission',
    value: ['Handed in', 'on time, 2 days late, or 2027-03-05 14:30'],
    effect: '"on time" waives the late penalty. This also accepts a draft.',
  },
  override: {
    label: 'Override the grade',
    value: ['Final points', '95, or 95 + 10 with a bonus'],
    effect: 'No regrade, late penalty or added points change it.',
  },
  excuse: { label: 'Excuse from this lab', effect: 'The lab is left out of the total.' },
  upload: {
    label: 'Choose the upload that counts',
    value: ['Upload', ''],
    effect: 'It takes effect when you update the lab.',
  },
  comment: { label: 'Add a comment', value: ['Comment', ''], effect: 'It appears in the feedback.' },
};

const blank: Line = { student: '', kind: 'points', value: '', reason: '' };

const option = (value: string, label: string, chosen: string) =>
  html`<option value=${value} .selected=${live(value === chosen)}>${label}</option>`;

export class AdjustmentForm {
  private readonly host: Host;
  private readonly apply: (change: AdjustmentEdit['change']) => Promise<boolean>;
  /** What the form has. An empty `student` is the one whose page this is. */
  private draft = blank;

  constructor(host: Host, apply: (change: AdjustmentEdit['change']) => Promise<boolean>) {
    this.host = host;
    this.apply = apply;
  }

  clear(): void {
    this.draft = blank;
  }

  /** Fills in the form, and leaves the rest to the teacher. */
  suggest(line: Partial<Line>): void {
    this.draft = { ...blank, ...line, student: line.student === NOBODY ? NOBODY : '' };
    this.host.draw();
    const isComplete = this.draft.value !== '' || kinds[this.draft.kind]?.value === undefined;
    document.querySelector<HTMLElement>(`.adjustment-form [name=${isComplete ? 'reason' : 'value'}]`)?.focus();
  }

  template(student: StudentPage, lab: LabWork) {
    const items = lab.lines.map((line, nth) => this.item(line, nth, student));
    return [items.length === 0 ? nothing : html`<ul class="adjustments">${items}</ul>`, this.form(student, lab)];
  }

  private item({ student: whom, kind, value, reason }: Line, nth: number, student: StudentPage) {
    const isOwn = [student.id, student.name].some((it) => it.toLowerCase() === whom.toLowerCase());
    const scope = whom === '*' ? 'everyone' : whom;
    const what = `${kind} ${value}`.trim();
    return html`<li>
      <span><b>${what}</b>${isOwn ? '' : ` for ${scope}`}<br>${reason}</span>
      <button type="button" aria-label="Undo ${what}" @click=${() => this.apply({ remove: nth })}>
        Undo${isOwn ? '' : ` for ${scope}`}</button>
    </li>`;
  }

  private form(student: StudentPage, { group, uploads }: LabWork) {
    const { draft } = this;
    const { value, effect } = kinds[draft.kind] as Kind; // the menu has no others
    const edit = ({ target }: { target: HTMLInputElement }) => {
      const forOtherKind = { value: '', student: draft.student === NOBODY ? '' : draft.student };
      this.draft = { ...draft, ...(target.name === 'kind' && forOtherKind), [target.name]: target.value };
      this.host.draw();
    };
    const submit = onSubmit(async () => {
      // A second press must not add the line twice, so the form is emptied at once, and filled again after a failure.
      this.clear();
      const reason = draft.kind === 'comment' ? '' : draft.reason;
      if (await this.apply({ add: { ...draft, reason, student: draft.student || student.id } })) return;
      this.draft = draft;
      this.host.draw();
    });
    const scopes = [
      ['', student.name],
      ...(group === undefined ? [] : [[group, `the group ${group}`]]),
      ['*', 'everyone'],
      ...(draft.kind === 'upload' ? [[NOBODY, 'nobody: dismiss it']] : []),
    ];
    const valueField = html`<label>${value?.[0]}<input name="value" required autocomplete="off"
      placeholder=${value?.[1] ?? ''}
      list=${draft.kind === 'upload' ? 'uploads' : nothing} .value=${live(draft.value)}></label>`;
    const reasonField = html`<label>${draft.student === NOBODY ? 'Reason' : 'Reason, which the student sees'}
      <input name="reason" required .value=${live(draft.reason)}></label>`;
    return html`<form class="adjustment-form" @input=${edit} @submit=${submit}>
      <label>Adjustment<select name="kind">
        ${Object.entries(kinds).map(([kind, { label }]) => option(kind, label, draft.kind))}
      </select></label>
      <label>For<select name="student">
        ${scopes.map(([whom = '', label = '']) => option(whom, label, draft.student))}
      </select></label>
      ${value === undefined ? nothing : valueField} ${draft.kind === 'comment' ? nothing : reasonField}
      <datalist id="uploads">${uploads.map((it) => html`<option value=${it}></option>`)}</datalist>
      <p class="buttons"><small>${effect}</small><button class="primary">Save</button></p>
    </form>`;
  }
}
