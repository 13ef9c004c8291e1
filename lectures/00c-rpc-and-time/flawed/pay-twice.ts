import { Client } from '../rpc.ts';

export { Server } from '../rpc.ts';

/** Incorrect: it takes a refusal to mean that the call was never executed. */
export class ResendingClient extends Client {
  // excerpt:start
  // s has restarted, and refused the call.
  override handleRefusal() {
    // flaw:start
    this.sendCall();
    // flaw:end
  }
  // Ends the call, and tells the user.
  report(type: 'succeeded' | 'unknown') {
    this.finish({ type });
  }
  // excerpt:end
}
