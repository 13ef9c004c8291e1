/** Tiny programs that may run forever. */
import type { Json, NodeConstructor, NodeId } from '#contract';

type Word = { readonly type: string; readonly n?: number };

/**
 * Two players throw a ball back and forth forever. `whistle`: each has a timer that ends the game, either always or
 * only while that player holds the ball; otherwise it is set again.
 */
function ballGame(Node: NodeConstructor) {
  class Player extends Node<Word, Word, Word, { readonly to: NodeId; readonly whistle?: 'always' | 'with-ball' }> {
    private holds = false;
    override onStart(): void {
      if (this.self === this.nodes[0]) this.send(this.options.to, { type: 'ball' });
      if (this.options.whistle !== undefined) this.setTimer('whistle', 10);
    }
    override onMessage(): void {
      this.holds = true;
      this.setTimer('throw', 1);
    }
    override onTimer(name: string): void {
      if (name === 'throw') {
        this.holds = false;
        this.send(this.options.to, { type: 'ball' });
      } else if (this.holds || this.options.whistle === 'always') this.output({ type: 'over' });
      else this.setTimer('whistle', 10);
    }
    get status() {
      return {};
    }
  }
  return { Player };
}

/**
 * Each player tosses a coin at the start, and again when the other's coin shows the same. They are done when the coins
 * differ.
 */
function coinToss(Node: NodeConstructor) {
  class Thrower extends Node<Word, Word, Word, { readonly to: NodeId }> {
    private coin = 0;
    override onStart(): void {
      this.throwCoin();
    }
    override onMessage(_from: NodeId, { n }: Word): void {
      if (n === this.coin) this.throwCoin();
      else this.output({ type: 'differ' });
    }
    private throwCoin(): void {
      this.coin = this.random() < 0.5 ? 0 : 1;
      this.send(this.options.to, { type: 'coin', n: this.coin });
    }
    get status() {
      return {};
    }
  }
  return { Thrower };
}

export const ball = { make: ballGame, roles: { player: 'Player' } };
/** On a `set` this game may never end: every coin so far may always arrive again. */
export const coins = { make: coinToss, roles: { player: 'Thrower' } };
export const players = (options: { readonly [key: string]: Json }) => [
  { id: 'a', role: 'player', options: { to: 'b', ...options } },
  { id: 'b', role: 'player', options: { to: 'a', ...options } },
];
