// Not needed: the receiver rules of Figures 2 and 13 are in server.ts.
export {};
