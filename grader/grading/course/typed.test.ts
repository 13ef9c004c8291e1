/** Most of these tests are checked by the compiler: `tsc` fails if a line marked as an error compiles. */
import { expect, expectTypeOf, test } from 'vitest';
import { type Protocol, roleOf, Type } from './index.ts';
import { record, tagged } from './schemas.ts';
import * as script from './script.ts';
import { optionsAt, type TypesOf, typed } from './typed.ts';

const protocol = {
  id: 'ping',
  message: Type.Union([tagged('ping', { round: Type.Integer() }), tagged('pong', { text: Type.String() })]),
  roles: {
    client: roleOf('Client', { request: tagged('start', {}), status: record({ waiting: Type.Boolean() }) }),
    server: roleOf('Server', { output: Type.Integer(), status: record({ served: Type.Integer() }) }),
  },
} satisfies Protocol;

type Types = TypesOf<typeof protocol, { readonly delay: number }>;
const rule = { id: 'rounds', rule: 'A round starts.', class: 'safety' as const, source: 'the test', cause: 'None.' };

// Checked by `tsc`: a rule sees the types of its protocol, and a misspelt field does not compile.
typed<Types>().property<number>({
  ...rule,
  kind: 'sometimes',
  initial: (context) => optionsAt(context, 'c').delay,
  on: {
    send: (state, { message }) => (message.type === 'ping' ? message.round : state),
    // @ts-expect-error: the field is called `round`
    deliver: (state, { message }) => (message.type === 'ping' ? message.ruond : state),
    // @ts-expect-error: no request has this type
    request: (state, { request }) => (request.type === 'stop' ? 0 : state),
    status(state, { after }) {
      expectTypeOf(after.served).toEqualTypeOf<number | undefined>();
      return state;
    },
  },
  reached: (round) => round > 0,
});

// Checked by `tsc`: the view of one role has only the types of that role.
expectTypeOf<Types['output']>().toEqualTypeOf<number | null>();
expectTypeOf<TypesOf<typeof protocol, unknown, 'server'>['output']>().toEqualTypeOf<number>();

// Checked by `tsc`: the instructions of a script are typed too.
const { ask, sendsMatching } = typed<Types>().script;
sendsMatching({ where: ({ round }) => round === 1 });
// @ts-expect-error: the field is called `round`
sendsMatching({ where: ({ ruond }) => ruond === 1 });
// @ts-expect-error: no request has this type
ask('c', { type: 'stop' });

test('nothing is wrapped at run time', () => {
  const holds = () => true;
  expect(typed<Types>().whereMessage(holds)).toBe(holds);
  expect(typed<Types>().script).toBe(script);
});
